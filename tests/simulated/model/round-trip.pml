/*
 * A model of docs/decisions/0029-one-round-trip.md for the model checker Spin. round-trip.test.ts chooses the
 * bounds, the mutants and the witnesses, each with -D. README.md says what the model leaves out.
 *
 * Each member repeats the steps at the end of this file in any order. A step is atomic, and its first
 * statement is the condition under which it can run.
 *
 * There are no queues. What a leader has sent stays in the record of its term, and a member may receive any
 * part of it at any time, repeatedly or never. That covers lost, delayed, repeated and reordered messages.
 *
 * Any member may act as one without the feature at any moment, and so also after a restart: it may ignore
 * announcements, never announce, have its request confirmed by heartbeats, and respond without a report.
 */

/* ---- Bounds ---- */

#ifndef TERMS
#define TERMS 2 /* At most 3. */
#endif
#ifndef ENTRIES
#define ENTRIES 2 /* The length of a log, at most 2. */
#endif
#ifndef READS
#define READS 1 /* Reads in progress at once, at most 2. Their total number has no bound. */
#endif
#ifndef RESTARTS
#define RESTARTS true /* Whether members restart. The number of restarts has no bound. */
#endif
#ifndef SLOW_DISKS
#define SLOW_DISKS true /* If false, an entry is durable as soon as it is in a log. */
#endif
#ifndef SLOW_RESPONSES
#define SLOW_RESPONSES true /* If false, a response to a heartbeat is lost or arrives at once. */
#endif

/* A set of members has one bit for each. If these two differ, a leader may propose that change, once. */
#ifndef OLD_VOTERS
#define OLD_VOTERS 7
#endif
#ifndef NEW_VOTERS
#define NEW_VOTERS OLD_VOTERS
#endif
#if (OLD_VOTERS | NEW_VOTERS) > 7
#define MEMBERS 4
#else
#define MEMBERS 3
#endif

/* ---- Mutants: each breaks one rule, and must violate a property ---- */

#define NO_GUARD_ON_READS 1
#define NO_WAIT_FOR_REPORTS 2
#define ANY_RESPONSE_IS_A_REPORT 3
#define REPORT_NAMES_COMMIT_INDEX 4
#define ANNOUNCE_BEFORE_DURABLE 5
#define COMMIT_BEFORE_DURABLE 6
#define ANNOUNCE_DURING_CHANGE 7
#define REQUEST_OF_ANY_TERM 8
#define RESPONSE_SERVES_LATER_READS 9
#define TENTATIVE_INDEX_USED_AT_ONCE 10
#ifndef MUTANT
#define MUTANT 0
#endif

/* ---- Witnesses: each claims that a situation never occurs, and must be refuted ---- */

#define EARLY_COMMIT 1
#define TENTATIVE_READ 2
#define SECOND_LEADER 3
#define APPLIED_CHANGE 4
#define EARLIER_READ_SERVED 5
#define READ_BELOW_ITS_INDEX 6
#ifndef WITNESS
#define WITNESS 0
#endif

/* ---- State ---- */

/* A log holds the term of each entry, and 0 beyond its end. Index 0 is the first leader's committed entry. */
typedef Member {
  byte term = 1;
  byte log[ENTRIES + 1];
  byte last;
  byte durable;
  byte commit;
  bool leads;
  bool hasAppliedChange
}
Member member[MEMBERS];

/* The messages of one term. */
typedef Term {
  byte leader;
  byte entries[ENTRIES + 1];   /* The leader's log. Entries leave before they are durable. */
  byte committed;              /* The leader's commit index. */
  byte announced[MEMBERS];     /* The highest open announcement to each follower, or 0. */
  byte acknowledged[MEMBERS]   /* The highest uncommitted entry of this term that each has had on disk, or 0. */
}
Term terms[TERMS];
byte newestTerm = 1;

/* The entry that changes the membership, once it has been proposed. */
byte changeIndex, changeTerm;

/* A read with its request for a read index. Later requests have higher positions in `reads`. */
mtype = { Asked, InRound, Tentative }; /* The request travels, waits for heartbeats, or has a tentative index. */
#define UNUSED 0
#define NO_RESPONSE 0
#define NO_REPORT 1
#define REPORT 2 /* REPORT + i is a response that reports the index i. */
typedef Read {
  mtype phase;
  byte mustSee;            /* For the properties: the highest index committed anywhere when the read began. */
  byte asker;              /* The follower that asked. A round does not depend on it. */
  byte inTerm;             /* The term that the request names, and then the term of the round. */
  byte index;
  byte response[MEMBERS];  /* Each follower's response in the round, while it travels. */
  byte responded;          /* The members whose responses the leader has received. */
  byte reported            /* Those of them that reported. */
}
#if READS > 1
Read reads[READS];
#else
Read reads[1];
#endif

/* For the properties: the entries that any member has committed, and so may have acknowledged to a client. */
byte chosen[ENTRIES + 1];
byte lastChosen;

/* Temporary values within a step, which are not part of the state. */
hidden byte j, m, r, value;

#define me (_pid - 1)
#define my member[me]
#define sent(t) terms[(t) - 1]
#define myTerm sent(my.term)

#define min(a, b) ((a) < (b) -> (a) : (b))
#define only(n) (1 << (n))
#define has(s, n) (((s) >> (n)) & 1)
#define size(s) (has(s, 0) + has(s, 1) + has(s, 2) + has(s, 3))
#define myVoters (my.hasAppliedChange -> NEW_VOTERS : OLD_VOTERS)
#define isQuorum(s) (2 * size((s) & myVoters) > size(myVoters))
#define isOfMyTerm(i) (my.log[i] == my.term)
#define hasUnappliedChange (changeIndex > 0 && my.log[changeIndex] == changeTerm && !my.hasAppliedChange)
#define hasLeader(t) (member[sent(t).leader].leads && member[sent(t).leader].term == t)
#define follows (myTerm.leader != me)

/* ---- Properties. Each has a variable, so that Spin names it when it fails. ---- */

hidden byte commitsAgree, commitsSurvive, readIsFresh, readIsCommitted, neverHappens;
#define require(property, condition) property = (condition); assert(property)
#define witness(name, condition) require(neverHappens, !(WITNESS == name && (condition)))

/* The newest leader has every entry that anyone has committed. */
inline checkNewestLeader() {
  for (j : 1 .. lastChosen) { require(commitsSurvive, sent(newestTerm).entries[j] == chosen[j]) }
}

inline commitTo(i) {
  my.commit = i;
  for (j : 1 .. my.commit) {
    require(commitsAgree, j > lastChosen || chosen[j] == my.log[j]);
    chosen[j] = my.log[j]
  }
  if :: my.commit > lastChosen -> lastChosen = my.commit :: else fi;
  checkNewestLeader()
}

/* ---- Forgetting what no later step depends on, which keeps the number of states small ---- */

inline forgetRead(k) {
  reads[k].phase = UNUSED;
  reads[k].mustSee = 0;
  reads[k].asker = 0;
  reads[k].inTerm = 0;
  reads[k].index = 0;
  for (m : 0 .. MEMBERS - 1) { reads[k].response[m] = NO_RESPONSE }
  reads[k].responded = 0;
  reads[k].reported = 0
}

/* Forgets the messages of earlier terms that nobody can send or receive any more. */
inline forgetOldMessages() {
  for (r : 1 .. newestTerm - 1) {
    value = 0;
    for (m : 0 .. MEMBERS - 1) {
      if
      :: member[m].term <= r -> value++
      :: member[m].term > r && !hasLeader(r) -> sent(r).announced[m] = 0
      :: else
      fi
    }
    if
    :: value == 0 ->
      sent(r).leader = 0;
      sent(r).committed = 0;
      for (m : 1 .. ENTRIES) { sent(r).entries[m] = 0 }
    :: else
    fi
  }
  skip
}

/* ---- Plain Raft ---- */

/* A leader that steps down drops the reads that wait in it. */
inline stepDown(n) {
  if
  :: member[n].leads ->
    member[n].leads = false;
    for (m : 0 .. MEMBERS - 1) { sent(member[n].term).acknowledged[m] = 0 }
    for (r : 0 .. READS - 1) {
      if :: reads[r].phase == InRound && reads[r].inTerm == member[n].term -> forgetRead(r) :: else fi
    }
  :: else
  fi
}

#define lastTermOf(n) member[n].log[member[n].last]
#define isNotAheadOfMe(n) \
  (lastTermOf(n) < lastTermOf(me) || (lastTermOf(n) == lastTermOf(me) && member[n].last <= my.last))
/* A vote leaves only after the voter's earlier writes are durable. */
#define grants(s, n) (!has(s, n) || (member[n].durable == member[n].last && isNotAheadOfMe(n)))

/* The members of `voters` elect this one in a new term. The others do not notice. */
inline WinElection(voters) {
  d_step {
    newestTerm < TERMS && has(voters, me) && (voters & myVoters) == voters && isQuorum(voters) &&
    !(hasUnappliedChange && changeIndex <= my.commit) &&
    grants(voters, 0) && grants(voters, 1) && grants(voters, 2) && grants(voters, MEMBERS - 1);
    newestTerm++;
    for (j : 0 .. MEMBERS - 1) {
      if :: has(voters, j) -> stepDown(j); member[j].term = newestTerm :: else fi
    }
    my.leads = true;
    myTerm.leader = me;
    myTerm.committed = my.commit;
    for (j : 1 .. my.last) { myTerm.entries[j] = my.log[j] }
    checkNewestLeader();
    forgetOldMessages()
  }
}

inline LearnTerm(t) {
  d_step { my.term < t && t <= newestTerm; stepDown(me); my.term = t; forgetOldMessages() }
}

/* One more entry becomes durable, and only then is it acknowledged. A leader acknowledges to itself. */
inline persist() {
  my.durable++;
  if
  :: isOfMyTerm(my.durable) && hasLeader(my.term) && my.durable > myTerm.committed ->
    myTerm.acknowledged[me] = my.durable
  :: else
  fi
}

/* Adds an entry of the term in `value` to the log. */
inline write() {
  my.last++;
  my.log[my.last] = value;
  if :: !SLOW_DISKS -> persist() :: else fi
}

inline append() {
  value = my.term;
  write();
  myTerm.entries[my.last] = my.term
}

/* A client's write, through any member, or a new leader's first entry. */
inline Propose() {
  d_step { my.leads && my.last < ENTRIES; append() }
}

inline ProposeChange() {
  d_step {
    my.leads && my.last < ENTRIES && NEW_VOTERS != OLD_VOTERS && changeIndex == 0;
    append();
    changeIndex = my.last;
    changeTerm = my.term
  }
}

inline ApplyChange() {
  d_step {
    hasUnappliedChange && changeIndex <= my.commit;
    my.hasAppliedChange = true;
    witness(APPLIED_CHANGE, true)
  }
}

inline truncateAfter(i) {
  do :: my.last > i -> my.log[my.last] = 0; my.last-- :: else -> break od;
  my.durable = min(my.durable, my.last)
}

#define matchesLeader(i) (i == 0 || my.log[i] == myTerm.entries[i])

inline ReceiveEntry(i) {
  d_step {
    follows && myTerm.entries[i] != 0 && matchesLeader(i - 1) && !matchesLeader(i);
    require(commitsSurvive, i > my.commit);
    truncateAfter(i - 1);
    value = myTerm.entries[i];
    write()
  }
}

inline Persist() {
  d_step { my.durable < my.last; persist() }
}

inline commitAsLeader(i) {
  commitTo(i);
  myTerm.committed = my.commit;
  for (m : 0 .. MEMBERS - 1) {
    if :: myTerm.announced[m] <= my.commit -> myTerm.announced[m] = 0 :: else fi;
    if :: myTerm.acknowledged[m] <= my.commit -> myTerm.acknowledged[m] = 0 :: else fi
  }
  witness(SECOND_LEADER, my.term > 1)
}

#define holder(n, i) (myTerm.acknowledged[n] >= i -> only(n) : 0)
#define holders(i) (holder(0, i) | holder(1, i) | holder(2, i) | holder(MEMBERS - 1, i))

inline ReceiveAcknowledgements(i) {
  d_step { my.leads && my.commit < i && i <= my.last && isOfMyTerm(i) && isQuorum(holders(i)); commitAsLeader(i) }
}

inline ReceiveCommitIndex(i) {
  d_step { follows && my.commit < i && i <= myTerm.committed && matchesLeader(i); commitTo(i); skip }
}

/* The member loses what is not durable, and its commit index falls back to any earlier value. */
inline Restart(i) {
  d_step {
    RESTARTS && i <= my.commit && i <= my.durable && (my.leads || i < my.commit || my.durable < my.last);
    stepDown(me);
    truncateAfter(my.durable);
    my.commit = i;
    my.hasAppliedChange = my.hasAppliedChange && changeIndex <= i;
    forgetOldMessages()
  }
}

/* ---- A follower commits what it and the leader have on disk ---- */

/* Condition 1. The others only withhold announcements, which this leader may do at any time. */
#define mayAnnounceTo(f) \
  (size(myVoters) == 3 && has(myVoters, me) && has(myVoters, f) && f != me && \
   (!hasUnappliedChange || MUTANT == ANNOUNCE_DURING_CHANGE))
#define announceable (MUTANT == ANNOUNCE_BEFORE_DURABLE -> my.last : my.durable)

inline Announce(f) {
  d_step {
    my.leads && mayAnnounceTo(f) && announceable > my.commit && announceable > myTerm.announced[f];
    myTerm.announced[f] = announceable
  }
}

/* A follower that remembers an announcement until its own write is durable acts as if it had arrived then. */
inline CommitAnnounced(i) {
  d_step {
    my.commit < i && i <= myTerm.announced[me] &&
    i <= (MUTANT == COMMIT_BEFORE_DURABLE -> my.last : my.durable) && isOfMyTerm(i);
    witness(EARLY_COMMIT, i > lastChosen);
    commitTo(i);
    skip
  }
}

/* ---- Reads ---- */

#define isIn(k, p) (reads[k].phase == p)
#define isMyRound(k) (isIn(k, InRound) && my.leads && reads[k].inTerm == my.term)
/* Reads fill the positions in order, so the second one begins while the first is in progress. */
#define isNextRead(k) (isIn(k, UNUSED) && (k == 0 -> isIn(READS - 1, UNUSED) : !isIn(0, UNUSED)))
/* A request waits until the leader has committed an entry of its term. */
#define confirmsReads (my.leads && isOfMyTerm(my.commit))

/* Sets `value` to the highest of the commit index and all announced indexes. */
inline findReadIndex() {
  value = my.commit;
  for (m : 0 .. MEMBERS - 1) {
    if :: myTerm.announced[m] > value && MUTANT != NO_GUARD_ON_READS -> value = myTerm.announced[m] :: else fi
  }
}

/*
 * The read barrier gets the index in `value`, which serves the reads of this request and of all earlier ones.
 * A delay on its way would change neither the index nor what those reads must see.
 */
inline serve(k) {
  witness(EARLIER_READ_SERVED, k == 1 && isIn(0, Asked));
  require(readIsCommitted, value <= lastChosen);
  for (r : 0 .. (MUTANT == RESPONSE_SERVES_LATER_READS -> READS - 1 : k)) {
    require(readIsFresh, value >= reads[r].mustSee);
    forgetRead(r)
  }
  skip
}

/* A follower's read begins, and its request names the follower's term. */
inline Ask(k) {
  d_step {
    isNextRead(k) && follows;
    reads[k].phase = Asked;
    reads[k].asker = me;
    reads[k].inTerm = my.term;
    reads[k].mustSee = lastChosen
  }
}

/* The request may reach any leader. One that cannot respond at once needs a round, which BeginRound covers. */
inline ConfirmByRequest(k) {
  d_step {
    isIn(k, Asked) && confirmsReads && reads[k].asker != me && isQuorum(only(me) | only(reads[k].asker)) &&
    (reads[k].inTerm == my.term || MUTANT == REQUEST_OF_ANY_TERM);
    findReadIndex();
    if
    :: value == my.commit -> serve(k)
    :: value > my.commit && mayAnnounceTo(reads[k].asker) ->
      myTerm.announced[reads[k].asker] = value;
      reads[k].phase = Tentative;
      reads[k].index = value;
      reads[k].inTerm = 0
    :: else
    fi
  }
}

inline UseTentativeIndex(k) {
  d_step {
    isIn(k, Tentative) && reads[k].asker == me &&
    (reads[k].index <= my.commit || MUTANT == TENTATIVE_INDEX_USED_AT_ONCE);
    witness(TENTATIVE_READ, reads[k].index > myTerm.committed);
    value = reads[k].index;
    serve(k)
  }
}

/*
 * A read from any member gets a round of heartbeats. It counts as beginning only now, which is the hardest
 * case, because it must see everything that was committed while its request travelled.
 */
inline BeginRound(k) {
  d_step {
    isNextRead(k) && confirmsReads;
    findReadIndex();
    reads[k].phase = InRound;
    reads[k].inTerm = my.term;
    reads[k].index = value;
    reads[k].mustSee = lastChosen;
    reads[k].responded = only(me)
  }
}

#define reportable(f) (MUTANT == REPORT_NAMES_COMMIT_INDEX -> member[f].commit : member[f].durable)
#define reportOf(f) (member[f].log[reportable(f)] == member[f].term -> reportable(f) : 0)

inline takeResponse(k, f) {
  reads[k].responded = reads[k].responded | only(f);
  if
  :: reads[k].response[f] >= REPORT ->
    reads[k].reported = reads[k].reported | only(f);
    /* While an announcement is open, the report is an acknowledgement. */
    findReadIndex();
    value = (value > my.commit -> min(reads[k].response[f] - REPORT, my.durable) : 0);
    if
    :: value > my.commit && isOfMyTerm(value) && isQuorum(only(me) | only(f)) -> commitAsLeader(value)
    :: else
    fi
  :: else
  fi;
  reads[k].response[f] = NO_RESPONSE
}

/*
 * A heartbeat of the round reaches the follower f, which responds. The read depends on only one of its responses,
 * so the others count as lost. A member without the feature reports nothing.
 */
inline Heartbeat(k, f, reports) {
  d_step {
    isMyRound(k) && member[f].term == my.term &&
    !has(reads[k].responded, f) && reads[k].response[f] == NO_RESPONSE &&
    (reports || reads[k].index > my.commit); /* Once its index is committed, a read needs no report. */
    reads[k].response[f] = (reports -> REPORT + reportOf(f) : NO_REPORT);
    if :: !SLOW_RESPONSES -> takeResponse(k, f) :: else fi
  }
}

inline ReceiveResponse(k, f) {
  d_step { isMyRound(k) && reads[k].response[f] != NO_RESPONSE; takeResponse(k, f) }
}

/* The guard on reads: this follower cannot have committed anything that the read would miss. */
#define isAccountedFor(k, f) \
  (has(reads[k].reported, f) || min(myTerm.announced[f], reads[k].index) <= my.commit || \
   MUTANT == NO_WAIT_FOR_REPORTS || (MUTANT == ANY_RESPONSE_IS_A_REPORT && has(reads[k].responded, f)))

inline FinishRound(k) {
  d_step {
    isMyRound(k) && isQuorum(reads[k].responded) &&
    isAccountedFor(k, 0) && isAccountedFor(k, 1) && isAccountedFor(k, 2) && isAccountedFor(k, MEMBERS - 1);
    witness(READ_BELOW_ITS_INDEX, my.commit < reads[k].index);
    value = min(reads[k].index, my.commit);
    serve(k)
  }
}

/* ---- The members ---- */

#if ENTRIES == 1
#define anyIndex(Step) Step(1)
#else
#define anyIndex(Step) Step(1) :: Step(2)
#endif

#if MEMBERS == 3
#define anyMember(Step) Step(0) :: Step(1) :: Step(2)
#define anyRoundStep(k) roundStep(k, 0) :: roundStep(k, 1) :: roundStep(k, 2)
#else
#define anyMember(Step) Step(0) :: Step(1) :: Step(2) :: Step(3)
#define anyRoundStep(k) roundStep(k, 0) :: roundStep(k, 1) :: roundStep(k, 2) :: roundStep(k, 3)
#endif

#define roundStep(k, f) Heartbeat(k, f, true) :: Heartbeat(k, f, false) :: ReceiveResponse(k, f)
#define anyReadStep(k) \
  Ask(k) :: ConfirmByRequest(k) :: UseTentativeIndex(k) :: BeginRound(k) :: anyRoundStep(k) :: FinishRound(k)

proctype Run() {
end:
  do
#if TERMS > 1
  /* Every smallest quorum of two, three or four voters. */
  :: WinElection(3) :: WinElection(5) :: WinElection(6)
#if MEMBERS == 4
  :: WinElection(7) :: WinElection(11) :: WinElection(13) :: WinElection(14)
#endif
  :: LearnTerm(2) :: LearnTerm(3)
#endif
  :: Propose() :: ProposeChange() :: ApplyChange()
  :: anyIndex(ReceiveEntry)
  :: Persist()
  :: anyIndex(ReceiveAcknowledgements)
  :: anyIndex(ReceiveCommitIndex)
  :: Restart(0) :: anyIndex(Restart)
  :: anyMember(Announce)
  :: anyIndex(CommitAnnounced)
#if READS > 0
  :: anyReadStep(0)
#endif
#if READS > 1
  :: anyReadStep(1)
#endif
  od
}

/* Member 0 leads the first term. */
init {
  atomic {
    member[0].leads = true;
    for (m : 0 .. MEMBERS - 1) { member[m].log[0] = 1; run Run() }
  }
}
