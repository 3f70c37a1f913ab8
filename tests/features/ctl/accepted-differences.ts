import { OF_ENDPOINTS } from './lines/discovery.ts';

/**
 * Lines that quoinctl or Quoin answer in another way on purpose, each with the reason. `LINE < INPUT` means the line with that
 * input only. docs/reference/compatibility.md has them by kind.
 */
export const ACCEPTED: ReadonlyMap<string, string> = new Map([
  ['del d1 d3', 'the warning has other words, and names undo'],
  ['member add x --peer-urls=http://$PEER3 --learner -w json --hex', '--hex holds here too, as since 3.7'],
  ['member remove $LEARNER -w json --hex', '--hex holds here too, as since 3.7'],
  ['member remove zz', 'a member may be given by its name'],
  ['endpoint status -w json', 'has the fields that servers answer since 3.6'],
  ['endpoint status -w fields', 'prints RaftTerm twice, as etcdctl 3.5.30 does'],
  ['endpoint hashkv -w json', 'has the fields that servers answer since 3.6'],
  [
    'make-mirror --prefix=m/ --dest-prefix=copy/ $ENDPOINT',
    'a mirror that is stopped names the revision to resume from',
  ],
  [
    'make-mirror --prefix=m/ --no-dest-prefix --dest-insecure-transport=true --dest-user=me --dest-password=x $ENDPOINT',
    'the destination has keys that the source lacks',
  ],
  ...['put nothing-there x y --ignore-lease', 'role grant-permission nothing read a b c'].map(
    (line) => [line, 'surplus words are refused'] as const,
  ),
  ...[
    'get a b c',
    'member list x',
    'version x',
    'alarm list x',
    'user list x',
    'role list x',
    'auth status x',
  ].map((line) => [line, 'a command that changes nothing warns of surplus words'] as const),
  ["role grant-permission r1 read '' --prefix", 'a grant of all keys by an empty word gets a warning'],
  ['txn < ver("key1") = "0" && ver("key2") > "0"\n\n\n\n', 'text after a condition is refused'],
  ['txn < \n\n\nget key1\n', 'text after the third section is refused'],
  ['txn < \n\nget key1\n', 'the input may end after a complete line of the third section'],
  ...['txn < ', 'txn < \n', 'txn -i < \n\n'].map((line) => [line, 'the error says what is missing'] as const),
  ['user passwd nobody --interactive=false', 'an empty password is refused'],
  ['snapshot save x --command-timeout=300ms', 'the error names the rescue without a majority'],
  ['get conflict', 'the error is a sentence, not a line of a log'],
  ['get conflict -w=fields', 'the error is a sentence, not a line of a log'],
  ['get a --cacert=$CA', 'the error is a sentence, not a line of a log'],
  ['get a --consistency=l', 'prints the settings, and no log of a gRPC library'],
  ['get a --debug', 'prints the settings, and no log of a gRPC library'],
  ['role get root --user=root:secret', 'the role root has all keys, and says so, as since 3.7'],
  ['get a --cacert=$KEY', 'the error names the file'],
  ['check datascale --prefix=m/', 'the command to type stands in quotes, as in "check perf"'],
  ['lease nonsense', 'a mistyped command is an error, so that a script does not go on'],
  ['completion', 'a shell that it cannot serve is an error, not help as if it were a script'],
  ['completion x', 'a shell that it cannot serve is an error, not help as if it were a script'],
  ['completion bash', 'a script of its own, which does not run the program'],
  ['completion zsh', 'a script of its own, which does not run the program'],
  ['completion fish', 'a script of its own, which does not run the program'],
  ['completion powershell', 'a script of its own, which does not run the program'],
  [
    'snapshot status $FOLDER/saved.db',
    'quoinutl counts keys, as etcdutl does since 3.6, and not all records',
  ],
  ['snapshot status $FOLDER/saved.db -w json', 'the same'],
  ['snapshot status $FOLDER/saved.db -w table', 'the same'],
  ['defrag --data-dir=$FOLDER/restored', 'nothing is said of what etcd 3.6 will take away'],
  ['defrag --data-dir=$FOLDER/missing', 'an error, not a panic'],
  ...OF_ENDPOINTS.map((line) => [line, 'asks the members that DNS names, not 127.0.0.1:2379'] as const),
]);
