/** quoinctl answers every line as etcdctl does: output, errors and exit code. */
import { SCRIPTS } from './scripts.js';
import { besideRecorded } from './suites.js';

besideRecorded(SCRIPTS);
