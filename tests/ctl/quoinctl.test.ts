/** quoinctl answers every line as etcdctl does: output, errors and exit code. */
import { SCRIPTS } from './scripts.js';
import { besideAnswers } from './suites.js';

besideAnswers(SCRIPTS);
