import type { Script } from '../script.ts';

/** Commands on files that etcdctl 3.5 still has. */
export const FILES: Script = {
  commands: {
    files: [
      'snapshot',
      'put a 1',
      'put b 2',
      'del b',
      'snapshot save $FOLDER/saved.db',
      'snapshot status',
      'snapshot status $FOLDER/missing.db',
      'snapshot status $FOLDER/saved.db',
      'snapshot status $FOLDER/saved.db -w json',
      'snapshot status $FOLDER/saved.db -w table',
      'snapshot restore',
      'snapshot restore $FOLDER/missing.db --data-dir=$FOLDER/none',
      'snapshot restore $FOLDER/saved.db --data-dir=$FOLDER/restored',
      'snapshot restore $FOLDER/saved.db --data-dir=$FOLDER/restored',
      'defrag --data-dir=$FOLDER/restored',
      'defrag --data-dir=$FOLDER/missing',
    ],
  },
};
