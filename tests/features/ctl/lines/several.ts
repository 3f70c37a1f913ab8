import type { Script } from '../script.ts';

/** Commands that take more than one member. */
export const SEVERAL: Script = {
  members: 3,
  commands: {
    'several endpoints': [
      'put a 1',
      'get a',
      'get a --consistency=s',
      'endpoint health',
      'endpoint health --cluster',
      'endpoint health -w fields',
      'endpoint health --cluster -w table',
      'endpoint status --cluster',
      'endpoint status -w table',
      'endpoint hashkv',
      'endpoint hashkv --cluster -w table',
      'member list',
      'member list -w table',
      'defrag',
      'defrag --cluster',
      'snapshot save $FOLDER/snapshot.db',
      { line: 'snapshot save $FOLDER/snapshot.db', endpoints: '$ENDPOINT' },
      { line: 'get a', endpoints: '$CLOSED,$ENDPOINT' },
      { line: 'endpoint health --command-timeout=1s', endpoints: '$CLOSED,$ENDPOINT' },
    ],
    'move-leader': [
      { line: 'move-leader $FOLLOWER -w table', endpoints: '$ENDPOINTS' },
      'move-leader $LEADER',
      'move-leader $LEADER',
      'move-leader $FOLLOWER -w json',
      'move-leader 12',
    ],
  },
};
