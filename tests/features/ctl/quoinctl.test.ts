/** quoinctl answers every line as etcdctl does: output, errors and exit code. */
import { SCRIPTS } from './scripts.ts';
import { besideRecorded } from './suites.ts';

besideRecorded(SCRIPTS);
