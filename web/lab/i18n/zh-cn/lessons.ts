/** The guided steps in Chinese; `i18n/en/lessons.ts` says what a card is. */
import type { lessonTexts as english } from '../en/lessons.ts';

export const lessonTexts: Record<keyof typeof english, string> = {
  'lesson.heading': '分步演示',
  'lesson.menu': '选择步骤',
  'lesson.section': 'Raft 论文 {paper} · 博士论文 {thesis}',
  'lesson.next': '下一步',
  'lesson.back': '上一步',
  'lesson.finish': '结束',
  'lesson.auto': '自动播放',
  'lesson.pace': '节奏',
  'lesson.again': '重新开始本步骤',
  'lesson.continue': '继续',
  'lesson.freePlay': '自由操作',
  'lesson.return': '回到演示',
  'lesson.freeText': '自由操作：宕机、断网、写入都可以。演示停在原处等你。',
  'lesson.overdue': '这次运行走了另一条路。按“下一步”继续等。',
  'lesson.loading': '请稍候……',
  'lesson.phase-copy': '第一阶段：复制',
  'lesson.phase-commit': '第二阶段：提交',

  'lesson.election.title': '1 · 选主',
  'lesson.election.intro': '五个成员平等。五个初始化条目登记了它们，算作任期 1。谁来领导？',
  'lesson.election.panel':
    '新集群的日志开头是每个成员各一个条目，不经选举就写在任期 1。如果所有定时器同时到期，每个成员都投给自己，谁也选不上，所以选举超时要随机化：etcd 默认为 1 到 2 秒。这里演示的是论文里的 Raft；服务器在竞选前还会先询问一轮（预投票，见场景库）。',
  'lesson.election.wait.caption': '没有领导者。各成员的圆环在倒计时，最先走完的成为*候选人*。',
  'lesson.election.wait.why':
    '成员 {candidate} 最先超时：它成为候选人，把任期加到 {term}，并投票给自己。超时时间是随机的，所以很少有成员同时竞选。',
  'lesson.election.ask.caption': '初始化占了任期 1，所以它开启*任期 2*，向其他成员拉票。',
  'lesson.election.ask.why':
    '每个成员在一个任期里只投一票，只投给日志至少和自己一样新的候选人，而且先把这一票落盘，再响应。',
  'lesson.election.win.caption': '五票得三票就是*多数*：它成为领导者，追加空条目 6。',
  'lesson.election.win.why':
    '成员 {leader} 成为任期 {term} 的领导者。任意两个多数派必有共同成员，而它只投一票，所以一个任期绝不会有两个领导者。',
  'lesson.election.heartbeat.caption': '*心跳*重置其他成员的圆环。条目 7 到 11 是各成员的地址。',
  'lesson.election.heartbeat.why':
    '新领导者立刻通知所有成员，并追加一条属于自己任期的空日志条目。随后每个成员通过日志公布自己的地址。只要心跳按时到达，就不会有别的成员竞选。',

  'lesson.write.title': '2 · 一次写入，两个阶段',
  'lesson.write.intro': '初始化用了 11 个条目。第一次写入分两个阶段：先复制，再提交。',
  'lesson.write.panel':
    '假如跟随者收到就直接应用，那么网络分区时两边各有一个领导者，会应用不同的条目，数据从此不一致。等到多数派确认再提交，就只有一边能提交：可能看到脑裂，但数据不会错乱。',
  'lesson.write.request.caption': '客户端把 hello=world *发给领导者*。',
  'lesson.write.request.why':
    '所有写入都经过领导者，这样全部写入只有一个顺序。跟随者收到客户端的写请求会转发给领导者。',
  'lesson.write.append.caption': '领导者把它追加到日志。提交前是*虚线框*，落盘前颜色较浅。',
  'lesson.write.append.why': '条目 {index} 此时仍可能丢失，所以客户端必须等待。先写日志，后写键值存储。',
  'lesson.write.send.caption': '领导者把条目发给*所有跟随者*，同时写入自己的磁盘。',
  'lesson.write.send.why':
    '消息里带着前一个条目的索引和任期，对不上的跟随者会拒绝。因此索引和任期相同的两个条目，其之前的日志也完全相同。',
  'lesson.write.copy.caption': '五个成员都收到了，其中*三个已落盘*。落盘之后才确认。',
  'lesson.write.copy.why':
    '确认就是承诺：宕机也不会丢。所有的框仍是虚线框，因为还没有成员知道多数派已经持有它。',
  'lesson.write.majority.caption': '领导者收到多数派的确认：*已提交*，框变成实线。',
  'lesson.write.majority.why':
    '从此没有什么能撤销条目 {index}。以后的领导者都需要多数派的选票，而每个多数派里都有成员持有该条目。',
  'lesson.write.apply.caption': '领导者*应用*它：hello=world 写入自己的存储。',
  'lesson.write.apply.why': '框被填满，存储的修订版本为 {revision}。所有成员按同样的顺序应用同样的条目。',
  'lesson.write.answer.caption': '到这时，客户端才收到*成功*的响应。',
  'lesson.write.answer.why': '不必等较慢的跟随者：多数派落了盘的数据，任意两个成员宕机也不会丢。',
  'lesson.write.learn.caption': '随后的消息*通知跟随者*，它们也提交并应用。',
  'lesson.write.learn.why':
    '跟随者从不自行决定提交。现在五个成员都有 hello=world：同样的日志、同样的顺序、同样的状态。这就是复制状态机。',

  'lesson.crash.title': '3 · 领导者宕机',
  'lesson.crash.intro': '写到一半，领导者宕机了怎么办？',
  'lesson.crash.panel':
    '超时太短，会把网络慢误认为宕机，白白选举；超时太长，大家都在干等。Raft 的要求是：网络往返时间远小于选举超时，选举超时远小于平均故障间隔。任期号为选举计数，单调递增。',
  'lesson.crash.tail.caption': '领导者被隔离，仍接受写入，却*无法复制给任何成员*。',
  'lesson.crash.tail.why':
    '成员 {crashed} 追加了条目 {lost}，但五个里只有一个，不是多数派。它一直是虚线框，客户端得不到响应。',
  'lesson.crash.down.caption': '它宕机了。没有心跳，一个圆环先走完，*任期升到 3*。',
  'lesson.crash.down.why':
    '其他成员分不清是宕机还是网络慢，只知道心跳没来。成员 {candidate} 发起任期 {term} 的选举。任期只增不减，所以旧消息和新消息分得清。',
  'lesson.crash.elected.caption': '三票选出*新领导者*。它的任期 3 高于旧领导者的任期 2。',
  'lesson.crash.elected.why':
    '成员 {leader} 成为任期 {term} 的领导者。它持有全部已提交的条目：缺少任何一条的候选人都会被多数派拒绝。条目 {lost} 没有提交过。',

  'lesson.remain.title': '4 · 其余成员继续运行',
  'lesson.remain.intro': '五个成员宕机一个，还能写入吗？',
  'lesson.remain.panel':
    '五个成员容忍两个故障，三个容忍一个。四个成员的法定人数是三，也只容忍一个，与三个成员相同：凑成偶数只增加开销，不提高容错能力。所以集群通常是三、五或七个成员。',
  'lesson.remain.write.caption': '能：提交只需要五个中的*三个*，而现在还有四个。',
  'lesson.remain.write.why': '三个确认就够了：条目 {index} 已提交并响应。缺席的成员不影响任何人。',
  'lesson.remain.forward.caption': '客户端可以找*任何成员*，跟随者把写入转给领导者。',
  'lesson.remain.forward.why':
    '成员 {follower} 把请求转发给领导者；等条目提交并在本地应用之后，由它自己响应客户端。',

  'lesson.return.title': '5 · 宕机的成员回来',
  'lesson.return.intro': '旧领导者就要回来了，它的日志里有一条别人都没有的写入。',
  'lesson.return.panel':
    '那条写入丢了，算不算违背承诺？不算：客户端从未收到 OK。没有响应的写入，可能执行了，也可能没有，客户端需要自己查看。响应过的一定已提交，已提交的绝不会被覆盖。',
  'lesson.return.restart.caption': '它读取磁盘：那条未提交的写入*还在*，是虚线框。',
  'lesson.return.restart.why':
    '它以跟随者的身份启动：任期、投票和日志经得起宕机，领导者身份不保存。任期 {oldTerm} 的条目 {lost} 还在它的日志里。',
  'lesson.return.overwrite.caption': '以领导者的日志为准：虚线框条目*被覆盖*。',
  'lesson.return.overwrite.why':
    '更高的任期 {term} 使它成为跟随者。领导者找到两份日志一致的最后一个条目，把之后的条目发给它。领导者从不覆盖自己的日志。',
  'lesson.return.catchUp.caption': '它补上错过的条目：*五份日志又完全一致*。',
  'lesson.return.catchUp.why':
    '日志一致，存储也一致。条目“{crashed} 已启动”不是客户端的写入：成员每次启动后，都通过日志公布自己的地址。如果那些条目在领导者上已被压缩掉，领导者会改发快照。',

  'lesson.partition.title': '6 · 网络分区与多数派宕机',
  'lesson.partition.intro': '同时有两个领导者，数据会出错吗？',
  'lesson.partition.panel':
    '两个领导者，为什么只有一个能提交？提交需要五个中的三个，而选出新领导者的三个成员已离开旧任期，会拒绝旧领导者的条目。网络可以让人看错谁是领导者，但造不出两个没有共同成员的多数派。',
  'lesson.partition.minority.caption': '网络分成两边。领导者一边只有五个中的两个，写入*无法提交*。',
  'lesson.partition.minority.why':
    '条目 {minorityIndex} 在这两个成员上始终是虚线框，客户端一直等待。没有作出任何承诺。',
  'lesson.partition.split.caption': '另一边的三个成员*另选领导者*。',
  'lesson.partition.split.why':
    '出现两个领导者：任期 {oldTerm} 的成员 {oldLeader}，任期 {newTerm} 的成员 {newLeader}。旧的还不知道新任期。看看谁能提交。',
  'lesson.partition.majority.caption': '向新领导者写入：五个中有*三个*，提交成功。',
  'lesson.partition.majority.why': '另一边绝不可能在同一位置提交别的内容：那需要这三个成员之一。',
  'lesson.partition.heal.caption': '网络恢复。旧领导者*退位*，它的虚线框条目被覆盖。',
  'lesson.partition.heal.why':
    '它得知更高的任期，日志改为与新领导者一致。两个领导者确实出现过，错误的数据从未出现。',
  'lesson.partition.down.caption': '现在五个成员中有*三个*同时宕机。',
  'lesson.partition.down.why': '只剩两个，而法定人数仍是三：宕机的成员也计入集群的大小。',
  'lesson.partition.halt.caption': '一个写，一个读：*都没有响应*，但也没有错误的结果。',
  'lesson.partition.halt.why':
    '三秒过去，两个请求都在等：两个成员不能替五个作决定。Raft 放弃的是可用性，不是一致性（CP）。',
  'lesson.partition.revive.caption': '一个成员恢复：五个中有了*三个*，两个客户端都得到响应。',
  'lesson.partition.revive.why':
    '又达到法定人数：条目 {index} 提交，读到的是“{value}”。最多不响应，或者晚响应，绝不给错误的结果。',

  'lesson.serializable.title': '7 · 串行化读',
  'lesson.serializable.intro': '读有两种。先看开销小的一种：串行化读。',
  'lesson.serializable.panel':
    '串行化读（serializable，较早的资料也叫“序列化读”）由收到请求的成员直接读自己的存储，不询问任何成员。开销小，达不到法定人数也能用，但可能读到旧数据。它给出的每个状态都真实存在过，只是不一定最新。',
  'lesson.serializable.elect.caption': '三个成员选出*领导者*。',
  'lesson.serializable.elect.why': '成员 {leader} 是领导者，过程与第 1 步相同。',
  'lesson.serializable.store.caption': '客户端写入 *hello=old*，三个成员都有了。',
  'lesson.serializable.store.why': '三个成员的存储里都是 hello=old，修订版本为 {revision}。',
  'lesson.serializable.lag.caption': '一条链路断开，随后写入 hello=world，一个成员*落后*了。',
  'lesson.serializable.lag.why':
    '三个中的两个持有该条目，于是提交并响应。成员 {lagging} 收不到领导者的消息，所以尚未应用。',
  'lesson.serializable.stale.caption': '在它上面串行化读，不询问任何成员：很快，但是*旧数据*。',
  'lesson.serializable.stale.why': '读到“{value}”，而在这次读开始之前，新的写入就已经确认了。',

  'lesson.linearizable.title': '8 · 线性一致读',
  'lesson.linearizable.intro': '落后的成员仍是 hello=old。在它那里做线性一致读会怎样？',
  'lesson.linearizable.panel':
    '线性一致读（linearizable）能看到在它开始之前已确认的全部写入，无论问哪个成员，集群就像一台机器。代价是与多数派往返一次，可能还要等待应用。etcd 默认就是线性一致读。它不写日志。',
  'lesson.linearizable.ask.caption': '落后的成员先问领导者，领导者把提交索引记为*读索引*。',
  'lesson.linearizable.ask.why':
    '领导者 {leader} 记下自己的提交索引 {readIndex}：到此刻为止确认过的写入都不超过它。',
  'lesson.linearizable.round.caption': '链路恢复。领导者用一轮*心跳*确认自己仍是领导者。',
  'lesson.linearizable.round.why': '多数派在它的任期内响应，说明读请求到来时不可能有别人提交过更新的内容。',
  'lesson.linearizable.index.caption': '落后的成员得到读索引，但*还没应用到*那里。',
  'lesson.linearizable.index.why':
    '成员 {lagging} 要应用到条目 {readIndex}，而自己只应用到 {applied}，所以读请求等待。',
  'lesson.linearizable.wait.caption': '领导者重发该条目，成员*应用*了它。',
  'lesson.linearizable.wait.why': '应用索引 {applied} 已经赶上读索引。从这一刻起，本地存储足够新。',
  'lesson.linearizable.answer.caption': '现在它读自己的存储来响应：晚一点，但是*正确*。',
  'lesson.linearizable.answer.why': '读到“{value}”。数据来自落后的成员自己，领导者只告诉它要等到哪里。',
};
