/** The gallery in English: of each scenario its title, what happens, what to watch, how it ends, and the rule that can be broken. */
export const galleryTexts = {
  'gallery.heading': 'Gallery',
  'gallery.intro':
    'Each scenario is a link: seed, size, options and timed actions. Some have a rule that can be switched off, to see what it is for.',
  'gallery.open': 'Open',
  'gallery.broken': 'Break the rule: {rule}',
  'gallery.is-broken': 'rule broken',
  'gallery.break': 'Break the rule',
  'gallery.broken-watch': 'The rule is off. Watch for the red bar.',
  'gallery.broken-end': 'Without the rule, a promise broke. The red bar names it.',
  'gallery.mended': 'Keep the rule',
  'gallery.again': 'From the start',
  'gallery.leave': 'Leave the scenario',
  'gallery.all': 'All scenarios',
  'gallery.paused': 'It stands still for you to look: compare the logs.',
  'gallery.sound': 'The rules hold: no invariant breaks.',
  'gallery.expectBroken': 'With the rule broken an invariant must fail: the bar turns red and names it.',

  'gallery.splitVote.title': 'Split vote',
  'gallery.splitVote.text':
    'Two of four members time out at the same moment and split the votes two to two. Nobody leads that term. New random time-outs make one of them first in a later term.',
  'gallery.splitVote.watch': 'Two candidates, two votes each. In a later term only one stands.',
  'gallery.splitVote.end': 'The tie is over: member 3 has won the next term alone.',
  'gallery.preVote.title': 'Pre-vote',
  'gallery.preVote.text':
    'Member 5 is cut off for five seconds. Before it campaigns it asks whether it could win, nobody answers, and so its term stays. When it returns, nothing is disturbed.',
  'gallery.preVote.watch': 'Cut off, member 5 only asks whether it could win. Its term stays.',
  'gallery.preVote.end': 'Member 5 is back in the same term, and member 1 still leads.',
  'gallery.disruptive.title': 'The disruptive member',
  'gallery.disruptive.text':
    'The same without pre-vote. Cut off, member 5 campaigns again and again and its term climbs. When it comes back, its high term deposes a leader that served everybody well.',
  'gallery.disruptive.watch': 'Member 5 returns with a higher term, and the leader has to go.',
  'gallery.disruptive.end': 'Its return forced an election: all terms have risen, and member 5 leads.',
  'gallery.checkQuorum.title': 'Check-quorum',
  'gallery.checkQuorum.text':
    'The leader is left with one follower. It hears no majority for an election time-out and steps down by itself, so its clients turn elsewhere. The other side elects.',
  'gallery.checkQuorum.watch': 'Left with one follower, the leader steps down by itself.',
  'gallery.checkQuorum.end': 'Member 1 has stepped down. The other side has a leader of its own.',
  'gallery.failover.title': 'A write outlives its leader',
  'gallery.failover.text':
    'The leader is killed while a write is on its way to it. The others find its connections refused, tell each other, and elect without waiting for a timer. The new term shows that the write was lost, so member 2 proposes it again. It is applied once, and its client sees no error.',
  'gallery.failover.watch':
    'The leader dies. The others elect early, and the waiting write is proposed again.',
  'gallery.failover.end': 'The write has outlived its leader: it is applied once, and the client hears OK.',
  'gallery.arbiter.title': 'The arbiter wins, and hands over',
  'gallery.arbiter.text':
    'Member 3 is an arbiter: it votes and stores everything, but has priority 0. A write reaches only the leader and the arbiter, and then the leader dies. Member 2 lacks the entry, so only the arbiter can win. It brings member 2 up to date and hands the leadership over. The write survives.',
  'gallery.arbiter.watch': 'Only the arbiter, member 3, has the entry. It wins, and then hands over.',
  'gallery.arbiter.end': 'The arbiter has handed over to member 2, and x=1 has survived.',
  'gallery.figure7.title': 'Figure 7: logs that differ',
  'gallery.figure7.text':
    'Several short-lived leaders leave six followers with different logs: entries missing, entries too many, and both. The next leader brings each to its own log.',
  'gallery.figure7.watch': 'Six logs that differ. The next leader makes them equal to its own.',
  'gallery.figure7.end': 'All seven logs now equal that of the leader, member 5.',
  'gallery.figure8.title': 'Figure 8: entries of older terms',
  'gallery.figure8.text':
    'A leader copies an entry of an older term to a majority. That alone does not commit it: a member that never saw it can still be elected and overwrite it. Only an entry of the leader’s own term commits what lies before it.',
  'gallery.figure8.watch': 'The old entry is on a majority, but still dashed: it can be overwritten.',
  'gallery.figure8.end': 'Member 5 leads, and has overwritten x=old. Only crashed member 1 still has it.',
  'gallery.figure8.rule': 'older terms are not committed by counting copies',
  'gallery.staleLeaderRead.title': 'Reading from a deposed leader',
  'gallery.staleLeaderRead.text':
    'Member 1 leads, is cut off, and does not know that the others elected and wrote. A linearizable read there asks for a round of heartbeats, gets no majority, and is not answered.',
  'gallery.staleLeaderRead.watch': 'The read at old leader 1 waits; the others have moved on.',
  'gallery.staleLeaderRead.end': 'The others hold x=new. Member 1 lacks a majority, so its read still waits.',
  'gallery.staleLeaderRead.rule': 'a leader confirms its leadership for each read',
  'gallery.readIndex.title': 'ReadIndex through a follower',
  'gallery.readIndex.text':
    'Member 3, which has missed a write because of a cut link, gets a linearizable read. It asks the leader for a read index, the leader confirms itself by a round of heartbeats, and member 3 answers from its own store once it has applied so far.',
  'gallery.readIndex.watch': 'Member 3 lags. It asks how far to be, catches up, then answers.',
  'gallery.readIndex.end': 'Member 3 has caught up with the read index, and answers with the new value.',
  'gallery.readIndex.rule': 'a read waits until its member has applied the read index',
  'gallery.learner.title': 'A learner joins',
  'gallery.learner.text':
    'A new machine joins as a learner. It gets the whole log and has no vote, so the quorum does not grow while it is behind. Once it has caught up it is promoted to a voter.',
  'gallery.learner.watch': 'The square learns the log first. Then it becomes a voter, a circle.',
  'gallery.learner.end': 'Member 4 has caught up and votes now, so it has become a circle.',
  'gallery.jointConsensus.title': 'Joint consensus',
  'gallery.jointConsensus.text':
    'A change of members goes through a joint configuration: for a while every decision needs a majority of the old members and one of the new ones. So the two can never decide differently. Member 5 stops as soon as it applies its removal, but it counts as one of the old five until the change is complete.',
  'gallery.jointConsensus.watch':
    'Member 5 stops. For a while, writes need majorities of both old and new members.',
  'gallery.jointConsensus.end':
    'The change is complete. Member 5 is removed, and the other four decide alone.',
  'gallery.transfer.title': 'Handing over the leadership',
  'gallery.transfer.text':
    'The leader makes sure that member 3 has everything, then tells it to campaign at once. It wins without waiting for a time-out; the cluster is without a leader for one round trip only.',
  'gallery.transfer.watch': 'The leader tells member 3 to campaign at once: hardly any gap.',
  'gallery.transfer.end': 'Member 3 leads the next term, and writes go on.',
  'gallery.snapshot.title': 'Catching up by snapshot',
  'gallery.snapshot.text':
    'Member 3 was down while the others wrote and compacted their logs. The entries it needs are gone, so the leader sends a snapshot, and then the entries that follow it.',
  'gallery.snapshot.watch': 'The entries are gone, so member 3 gets a snapshot.',
  'gallery.snapshot.end': 'Member 3 has installed the snapshot, and its store equals the others.',
  'gallery.bridge.title': 'Bridge partition',
  'gallery.bridge.text':
    'Two halves cannot see each other, but both see member 3. Pre-vote and check-quorum together keep one leader: whoever still hears it refuses to elect another.',
  'gallery.bridge.watch': 'Only member 3 sees both halves. There is still one leader.',
  'gallery.bridge.end': 'Members 4 and 5 ask for votes in vain. Member 1 leads, and commits.',
  'gallery.oneWay.title': 'A link that works one way',
  'gallery.oneWay.text':
    'The leader can send and hears nothing: its heartbeats keep the others from electing, but it can commit nothing. Check-quorum makes it step down, and the others elect.',
  'gallery.oneWay.watch': 'The leader sends but hears nothing, and gives up.',
  'gallery.oneWay.end': 'Member 4 leads now. Member 1 hears nothing, so its client still waits.',
  'gallery.unsynced.title': 'A write that was not synced',
  'gallery.unsynced.text':
    'All three machines lose power at once. What was only in the page cache may be gone; what was acknowledged had been synced before, on a majority. Nothing acknowledged is lost.',
  'gallery.unsynced.watch': 'Power fails everywhere. What had been acknowledged is still there.',
  'gallery.unsynced.end': 'All three are back. They have x=kept, and lost only the unacknowledged write.',
  'gallery.unsynced.rule': 'a member acknowledges only what its disk holds',
  'gallery.forgottenVote.title': 'A vote is remembered',
  'gallery.forgottenVote.text':
    'Member 3 votes for member 1, loses power and comes back in the same term. It remembers its vote, so it refuses member 2: one vote per term, also across a crash.',
  'gallery.forgottenVote.watch': 'After its restart member 3 still remembers its vote, and refuses another.',
  'gallery.forgottenVote.end': 'Member 2 has only its own vote, so term 2 keeps a single leader.',
  'gallery.forgottenVote.rule': 'a vote is on the disk before it is given',
  'gallery.shorterLog.title': 'No vote for a shorter log',
  'gallery.shorterLog.text':
    'Member 5 was cut off and misses committed entries. It campaigns, and is refused by everyone who has them. A leader always holds all that is committed.',
  'gallery.shorterLog.watch': 'Member 5 misses entries, and is refused the votes.',
  'gallery.shorterLog.end': 'Member 2, which had x=kept, has won instead, and member 5 catches up.',
  'gallery.shorterLog.rule': 'votes go only to logs that are as new as one’s own',
  'gallery.leaseClock.title': 'Lease reads and a slow clock',
  'gallery.leaseClock.text':
    'With lease reads a leader answers from memory as long as it believes its lease holds. Its clock runs slow, so it believes too long: the others have elected and written, and it answers with the old value. That is why the server does not read so by default.',
  'gallery.leaseClock.watch': 'With a slow clock, old leader 1 answers at once, and wrongly.',
  'gallery.leaseClock.end': 'Member 1 has answered “old”, although the others had committed x=new.',
  'gallery.evenSize.title': 'Four members bear one failure',
  'gallery.evenSize.text':
    'Four members need a quorum of three. With one down writes go on; with two down they stop. Three members would bear as much: an even size adds cost, not safety.',
  'gallery.evenSize.watch': 'With one down a write succeeds; with two down it waits.',
  'gallery.evenSize.end': 'Member 3 is back. Three of four commit the write that had waited.',
  'gallery.hasty.title': 'Who may count as a majority',
  'gallery.hasty.text':
    'The leader is cut off with a write that only it holds. It must not commit it, and the others write something else at the same index.',
  'gallery.hasty.watch': 'The leader is cut off with a write that only it holds.',
  'gallery.hasty.end': 'The lone write stays dashed. The majority has committed another entry in its place.',
  'gallery.hasty.rule': 'an entry is committed by a majority only',
  'gallery.noProgress.title': 'Three of five down',
  'gallery.noProgress.text':
    'With three of five members down nothing is decided: writes and linearizable reads wait. A serializable read still answers, perhaps with old data. When one member returns, all goes on.',
  'gallery.noProgress.watch': 'Two of five: requests wait, and none is answered wrongly.',
  'gallery.noProgress.end': 'Member 3 is back. Three of five answer the requests that had waited.',

  'share.button': 'Share',
  'share.title': 'Take it with you',
  'share.what': 'What',
  'share.told': 'This step, from its beginning',
  'share.run': 'What is on the stage just now',
  'share.name': 'Title',
  'share.untitled': 'A shared run',
  'share.topic': 'Shared with you',
  'share.from': 'Plays from',
  'share.shortly': 'two seconds before',
  'share.start': 'the very beginning',
  'share.moment': '{seconds} s: {what}',
  'share.link': 'Link',
  'share.embed': 'Code for another page',
  'share.copy': 'Copy',
  'share.copied': 'Copied',
  'share.unframed':
    'This server does not let other pages frame it. Host the Lab as files (npm run lab:export), and take the code there.',
  'share.what-if': 'Simulation: a cluster of {size} loses one member. This is not your cluster.',
  'share.outdated':
    'This link was made by an earlier release of Quoin, and can no longer be played. Open it in the Lab of that release, or make a new link.',
  'share.damaged': 'This link cannot be opened, because a part of it is missing or changed.',
  'share.newer': 'This link was made by a later release of Quoin. Open it in the Lab of that release.',
  'share.unknown': 'This Lab has no step or scenario called “{name}”.',
  'share.other-release':
    'This link was made by Quoin {made}. Quoin {running} runs the same actions, but the events and the outcome may differ.',
  'share.other-release-same':
    'This link was made by Quoin {made}. Quoin {running} runs the same actions, and the fingerprints match.',
  'share.other-build':
    'This link was made by another build of Quoin {made}. This build runs the same actions, but the events and the outcome may differ.',
  'share.seed-only':
    'This link was made by a build of Quoin {made}. This build of {running} runs the same seed, but the faults and the outcome may differ.',
  'share.unchecked':
    'This link has no fingerprint. The actions are the same, but the events may differ from the original run.',
  'share.close': 'Close',
} as const;
