/**
 * The guided steps in English. A card has a caption of at most 15 words, read from the last row while it happens, with the
 * words between asterisks in the accent's colour; and an explanation of at most 60 behind "more". A test counts both.
 */
export const lessonTexts = {
  'lesson.heading': 'Guided steps',
  'lesson.menu': 'Choose a step',
  'lesson.section': 'Raft paper {paper} · thesis {thesis}',
  'lesson.next': 'Next',
  'lesson.back': 'Back',
  'lesson.finish': 'Finish',
  'lesson.auto': 'Auto',
  'lesson.pace': 'Pace',
  'lesson.again': 'Start this step again',
  'lesson.continue': 'Go on',
  'lesson.freePlay': 'Free play',
  'lesson.return': 'Back to the step',
  'lesson.freeText': 'Free play: crash, cut, write. The step waits where you left it.',
  'lesson.overdue': 'This run went another way. Next: wait on.',
  'lesson.loading': 'One moment…',
  'lesson.phase-copy': 'phase 1, copy',
  'lesson.phase-commit': 'phase 2, commit',

  'lesson.election.title': '1 · Election',
  'lesson.election.intro':
    'Five equal members. Five setup entries list them, and count as term 1. Who leads?',
  'lesson.election.panel':
    'A new cluster’s log begins with one entry for each member, written in term 1 without an election. If all timers ran out together, each member would vote for itself and nobody would win. So time-outs are random: 1 to 2 s in etcd. This is plain Raft; the server also asks first (pre-vote, see the gallery).',
  'lesson.election.wait.caption':
    'Nobody leads. Each ring runs down; the first to run out becomes a *candidate*.',
  'lesson.election.wait.why':
    'Member {candidate} timed out first. It became a candidate, raised its term to {term} and voted for itself. Time-outs are random, so members seldom start together.',
  'lesson.election.ask.caption': 'Setup was term 1, so it opens *term 2*, and asks for votes.',
  'lesson.election.ask.why':
    'A member gives one vote per term, only to a candidate whose log is at least as new as its own, and stores the vote on disk before it answers.',
  'lesson.election.win.caption':
    'Three of five votes are a *majority*. It leads, and appends the empty entry 6.',
  'lesson.election.win.why':
    'Member {leader} leads term {term}. Any two majorities share a member, and it votes only once: a term never has two leaders.',
  'lesson.election.heartbeat.caption':
    'Its *heartbeats* refill the other rings. Entries 7 to 11 hold the members’ addresses.',
  'lesson.election.heartbeat.why':
    'The new leader tells everyone at once, and appends an empty entry of its own term. Each member then announces its address through the log. As long as heartbeats arrive in time, nobody else campaigns.',

  'lesson.write.title': '2 · A write, in two phases',
  'lesson.write.intro': 'Setup took 11 entries. The first write has two phases: copy, then commit.',
  'lesson.write.panel':
    'Suppose followers applied entries at once. Then two leaders, one on each side of a partition, could apply different ones, and the copies would never agree again. Waiting for a majority means that only one of them can commit: split brain may be seen, wrong data never.',
  'lesson.write.request.caption': 'A client sends hello=world *to the leader*.',
  'lesson.write.request.why':
    'All writes go through the leader, so that there is one order of all of them. A follower passes on what its clients send.',
  'lesson.write.append.caption':
    'The leader appends it. Its box is *dashed* until committed, and faint until on disk.',
  'lesson.write.append.why':
    'Entry {index} could still be lost, so the client has to wait. The log comes first, the key-value store later.',
  'lesson.write.send.caption': 'It sends the entry to *all followers*, and writes its own copy to disk.',
  'lesson.write.send.why':
    'The message names the entry before it. A follower whose log differs there refuses; so where index and term are equal, everything before is equal too.',
  'lesson.write.copy.caption': 'All have received it. *Three of five* hold it on disk, and confirm.',
  'lesson.write.copy.why':
    'A confirmation promises that a crash will not lose the entry. All boxes are still dashed: nobody knows yet that a majority holds it.',
  'lesson.write.majority.caption': 'The leader hears it from a majority: *committed*. Its box turns solid.',
  'lesson.write.majority.why':
    'From here on nothing can undo entry {index}. Every future leader needs a majority of votes, and each majority includes someone who holds it.',
  'lesson.write.apply.caption': 'The leader *applies* it: hello=world is in its store.',
  'lesson.write.apply.why':
    'The box is filled; the store has revision {revision}. All members apply the same entries in the same order.',
  'lesson.write.answer.caption': 'Only now does the client hear *OK*.',
  'lesson.write.answer.why':
    'It need not wait for the slower followers: what a majority holds on disk survives any two crashes.',
  'lesson.write.learn.caption': 'The next messages *tell the followers*. They commit and apply it, too.',
  'lesson.write.learn.why':
    'A follower never decides by itself that an entry is committed. Now all five stores hold hello=world: same log, same order, same state. That is a replicated state machine.',

  'lesson.crash.title': '3 · The leader crashes',
  'lesson.crash.intro': 'What if the leader dies in the middle of a write?',
  'lesson.crash.panel':
    'A short time-out takes a slow network for a crash and elects without need; a long one leaves everybody waiting. Raft wants: round trip, much less than election time-out, much less than time between crashes. A term counts elections, and only grows.',
  'lesson.crash.tail.caption': 'Cut off, the leader still takes a write, but *reaches nobody*.',
  'lesson.crash.tail.why':
    'Member {crashed} appended entry {lost}, but one of five is no majority. It stays dashed; the client gets no answer.',
  'lesson.crash.down.caption': 'It crashes. Without heartbeats, a ring runs out, and *the term rises* to 3.',
  'lesson.crash.down.why':
    'The others cannot tell a crash from a slow network: they only miss the heartbeats. Member {candidate} stands for election in term {term}. Terms only grow, so everybody can tell old messages from new ones.',
  'lesson.crash.elected.caption': 'Three votes elect *a new leader*. Its term 3 outranks the old leader’s 2.',
  'lesson.crash.elected.why':
    'Member {leader} leads term {term}. It holds every committed entry: who lacked one would be refused by a majority. Entry {lost} was not committed.',

  'lesson.remain.title': '4 · The others carry on',
  'lesson.remain.intro': 'One of five is down. Can clients still write?',
  'lesson.remain.panel':
    'Five members bear two failures, three bear one. Four need a quorum of three, so they bear only one, like three members: an even member adds cost, not safety. That is why clusters have three, five or seven.',
  'lesson.remain.write.caption': 'Yes: a write needs only *three of five*, and four are left.',
  'lesson.remain.write.why':
    'Three confirmations are enough: entry {index} is committed and answered. The missing member holds up nobody.',
  'lesson.remain.forward.caption': 'Clients may ask *any member*. A follower passes the write to the leader.',
  'lesson.remain.forward.why':
    'Member {follower} passed the request on, and answered its client itself once the entry was committed and applied there.',

  'lesson.return.title': '5 · It comes back',
  'lesson.return.intro': 'The old leader is about to return, with a write that nobody else has.',
  'lesson.return.panel':
    'Is a lost write a broken promise? No: its client never heard OK. Without an answer a write may or may not have been carried out, and the client must look. What was answered is committed, and what is committed is never overwritten.',
  'lesson.return.restart.caption': 'It reads its disk: the uncommitted write is *still there*, dashed.',
  'lesson.return.restart.why':
    'It starts as a follower: term, vote and log survive a crash, leadership does not. Entry {lost} of term {oldTerm} is still in its log.',
  'lesson.return.overwrite.caption': 'The leader’s log wins: the dashed entry is *overwritten*.',
  'lesson.return.overwrite.why':
    'The higher term {term} made it a follower. The leader looked for the last entry on which both logs agree, and sent what follows it. A leader never overwrites its own log.',
  'lesson.return.catchUp.caption': 'It gets what it missed: *five equal logs* again.',
  'lesson.return.catchUp.why':
    'Five equal logs, five equal stores. The entry “{crashed} started” is no client’s write: after each start, a member announces its address through the log. Had the leader compacted those entries away, it would have sent a snapshot instead.',

  'lesson.partition.title': '6 · Partition, and three of five down',
  'lesson.partition.intro': 'Two leaders at once: can the data go wrong?',
  'lesson.partition.panel':
    'Why can only one of two leaders commit? A commit takes three of five, and the three who elected the new leader have left the old term: they refuse the old leader’s entries. The network may lie about who leads; it cannot make two majorities without a common member.',
  'lesson.partition.minority.caption':
    'The network splits. The leader’s two of five *cannot commit* a write.',
  'lesson.partition.minority.why':
    'Entry {minorityIndex} stays dashed on both, and the client waits. Nothing was promised.',
  'lesson.partition.split.caption': 'The other three elect *their own leader*.',
  'lesson.partition.split.why':
    'Two leaders: {oldLeader} of term {oldTerm} and {newLeader} of term {newTerm}. The old one has not heard of the new term. Watch which of them can commit.',
  'lesson.partition.majority.caption': 'A write to the new leader: *three of five* commit it.',
  'lesson.partition.majority.why':
    'The other side can never commit something else in its place: it would need one of these three.',
  'lesson.partition.heal.caption': 'The network heals. The old leader *steps down*; its dashed entry goes.',
  'lesson.partition.heal.why':
    'It heard of the higher term, and its log was made equal to the new leader’s. Two leaders were visible; wrong data never was.',
  'lesson.partition.down.caption': 'Now *three of five* crash at once.',
  'lesson.partition.down.why':
    'Two are left, and a quorum is still three: crashed members count in the size of the cluster.',
  'lesson.partition.halt.caption': 'One client writes, one reads. *No answer*, but no wrong one.',
  'lesson.partition.halt.why':
    'Three seconds, and both wait: two cannot decide for five. Raft gives up availability, not consistency (CP).',
  'lesson.partition.revive.caption': 'One member returns: *three of five*. Both clients are answered.',
  'lesson.partition.revive.why':
    'A quorum again: entry {index} is committed, and the read says “{value}”. At worst an answer comes late or never; a wrong one, never.',

  'lesson.serializable.title': '7 · A serializable read',
  'lesson.serializable.intro': 'There are two kinds of reads. First the cheap one.',
  'lesson.serializable.panel':
    'A serializable read is answered from the member’s own store, without asking anyone. It is cheap and works even without a quorum, and it may be old. Every state it shows did exist; it is only not always the newest.',
  'lesson.serializable.elect.caption': 'Three members elect *a leader*.',
  'lesson.serializable.elect.why': 'Member {leader} leads, as in step 1.',
  'lesson.serializable.store.caption': 'A client stores *hello=old*. All three members have it.',
  'lesson.serializable.store.why': 'All three stores hold hello=old at revision {revision}.',
  'lesson.serializable.lag.caption': 'A link is cut, then hello=world is written. One member *lags behind*.',
  'lesson.serializable.lag.why':
    'Two of three hold the entry, so it is committed and answered. Member {lagging} gets nothing from the leader, so it has not applied it.',
  'lesson.serializable.stale.caption': 'A serializable read there asks nobody: fast, and *stale*.',
  'lesson.serializable.stale.why':
    'The answer is “{value}”, although the newer write had been acknowledged before the read began.',

  'lesson.linearizable.title': '8 · A linearizable read',
  'lesson.linearizable.intro':
    'The lagging member still has hello=old. What does a linearizable read do there?',
  'lesson.linearizable.panel':
    'A linearizable read sees every write acknowledged before it began, whichever member is asked: the cluster looks like one machine. It costs a round trip to a majority, and perhaps a wait. etcd reads like this unless told otherwise. The log is not written.',
  'lesson.linearizable.ask.caption':
    'The lagging member asks the leader, whose commit index becomes the *read index*.',
  'lesson.linearizable.ask.why':
    'Leader {leader} notes its commit index {readIndex}: everything acknowledged up to now lies at or before it.',
  'lesson.linearizable.round.caption':
    'The link heals. A round of *heartbeats* shows whether the leader still leads.',
  'lesson.linearizable.round.why':
    'A majority answered in its term, so when the read came nobody else could have committed anything newer.',
  'lesson.linearizable.index.caption':
    'The lagging member gets the read index. It has *not applied* that far.',
  'lesson.linearizable.index.why':
    'Member {lagging} must have applied entry {readIndex}. It has applied only {applied}, so the read waits.',
  'lesson.linearizable.wait.caption': 'The leader sends the entry again, and the member *applies* it.',
  'lesson.linearizable.wait.why':
    'The applied index {applied} has reached the read index. From here the local store is new enough.',
  'lesson.linearizable.answer.caption': 'Now it answers from its own store: late, and *right*.',
  'lesson.linearizable.answer.why':
    'The answer is “{value}”. The data came from the lagging member itself; the leader only said how long to wait.',
} as const;
