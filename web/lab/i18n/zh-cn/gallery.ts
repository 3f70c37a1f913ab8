/** The gallery in Chinese. */
import type { galleryTexts as english } from '../en/gallery.ts';

export const galleryTexts: Record<keyof typeof english, string> = {
  'gallery.heading': '场景库',
  'gallery.intro':
    '每个场景都是一个链接：种子、成员数、选项和定时操作。有些场景可以关掉一条规则，看看它有什么用。',
  'gallery.open': '打开',
  'gallery.broken': '破坏规则：{rule}',
  'gallery.is-broken': '规则已破坏',
  'gallery.break': '破坏规则',
  'gallery.broken-watch': '规则已关闭，请留意红色横条。',
  'gallery.broken-end': '没有这条规则，承诺就被打破了：见红色横条。',
  'gallery.mended': '恢复规则',
  'gallery.again': '从头开始',
  'gallery.leave': '离开场景',
  'gallery.all': '全部场景',
  'gallery.paused': '在此停下，请比较各成员的日志。',
  'gallery.sound': '规则成立：没有不变式被破坏。',
  'gallery.expectBroken': '规则被破坏时，必有不变式失败：红色横条会指出是哪一条。',

  'gallery.splitVote.title': '选票被瓜分',
  'gallery.splitVote.text':
    '四个成员中的两个同时超时，选票二比二，这个任期没有领导者。新的随机超时使其中一个在之后的任期里先行一步。',
  'gallery.splitVote.watch': '两个候选人各得两票；之后的任期里只有一个候选人。',
  'gallery.splitVote.end': '僵局结束：成员 3 独自赢得了下一个任期。',
  'gallery.preVote.title': '预投票',
  'gallery.preVote.text':
    '成员 5 被隔离五秒。它在竞选之前先询问自己能否当选，没有人响应，所以任期不变。恢复之后，集群不受任何干扰。',
  'gallery.preVote.watch': '成员 5 被隔离后只是试探能否当选，任期始终不变。',
  'gallery.preVote.end': '成员 5 回来了，任期没变，领导者仍是成员 1。',
  'gallery.disruptive.title': '扰乱集群的成员',
  'gallery.disruptive.text':
    '同样的情形，但没有预投票。成员 5 被隔离后反复竞选，任期不断上涨。恢复之后，它的高任期让一个工作正常的领导者退位。',
  'gallery.disruptive.watch': '成员 5 带着更高的任期回来，领导者只好退位。',
  'gallery.disruptive.end': '它的归来引发了选举：所有任期都升高，成员 5 成了领导者。',
  'gallery.checkQuorum.title': '法定人数检查（check-quorum）',
  'gallery.checkQuorum.text':
    '领导者身边只剩一个跟随者。一个选举超时之内听不到多数派，它便主动退位，好让客户端另找他人。另一边选出新领导者。',
  'gallery.checkQuorum.watch': '身边只剩一个跟随者，领导者主动退位。',
  'gallery.checkQuorum.end': '成员 1 已经退位，另一边有了自己的领导者。',
  'gallery.failover.title': '领导者崩溃，写入照样完成',
  'gallery.failover.text':
    '写请求还在路上，领导者的进程就被杀掉了。其余成员发现连接被拒绝，互相告知，不等定时器就选举。新任期表明这次写入已经丢失，于是成员 2 重新提议。它只应用一次，客户端看不到错误。',
  'gallery.failover.watch': '领导者崩溃，其余成员提前选举，等待中的写请求被重新提议。',
  'gallery.failover.end': '写入比它的领导者活得久：只应用了一次，客户端收到成功。',
  'gallery.arbiter.title': '仲裁者当选，随后移交',
  'gallery.arbiter.text':
    '成员 3 是仲裁者：它参与投票并保存全部数据，但优先级为 0。一次写入只到达了领导者和仲裁者，随后领导者崩溃。成员 2 缺少这个条目，所以只有仲裁者能当选。它让成员 2 追上日志，再把领导权移交过去。这次写入没有丢失。',
  'gallery.arbiter.watch': '只有仲裁者（成员 3）拥有这个条目。它当选后把领导权移交给成员 2。',
  'gallery.arbiter.end': '仲裁者已把领导权交给成员 2，x=1 保住了。',
  'gallery.figure7.title': '图 7：各不相同的日志',
  'gallery.figure7.text':
    '几个短命的领导者让六个跟随者的日志各不相同：有的缺条目，有的多条目，有的又缺又多。下一任领导者让它们都与自己一致。',
  'gallery.figure7.watch': '六份各不相同的日志，下一任领导者让它们与自己一致。',
  'gallery.figure7.end': '七份日志现在都与领导者成员 5 的相同。',
  'gallery.figure8.title': '图 8：旧任期的条目',
  'gallery.figure8.text':
    '领导者把旧任期的条目复制到了多数派。仅凭这一点还不算提交：没有见过它的成员仍可能当选并覆盖它。只有领导者自己任期的条目提交，才会连同之前的条目一起提交。',
  'gallery.figure8.watch': '旧条目已在多数派上，但仍是虚线框：它还可能被覆盖。',
  'gallery.figure8.end': '成员 5 成为领导者，覆盖了 x=old。只有宕机的成员 1 还留着它。',
  'gallery.figure8.rule': '旧任期的条目不靠数副本来提交',
  'gallery.staleLeaderRead.title': '向已被取代的领导者读取',
  'gallery.staleLeaderRead.text':
    '成员 1 是领导者，被隔离后不知道其他成员已经另选并写入。在它上面的线性一致读要先做一轮心跳确认，得不到多数派，所以不会响应。',
  'gallery.staleLeaderRead.watch': '旧领导者 1 上的读一直等待，其他成员已经前进。',
  'gallery.staleLeaderRead.end': '其他成员已有 x=new。成员 1 得不到多数派，读仍在等待。',
  'gallery.staleLeaderRead.rule': '领导者为每次读确认自己的身份',
  'gallery.readIndex.title': '经过跟随者的读索引（ReadIndex）',
  'gallery.readIndex.text':
    '成员 3 因链路断开错过了一次写入，随后收到线性一致读。它向领导者要读索引，领导者用一轮心跳确认身份，成员 3 应用到该索引之后从自己的存储响应。',
  'gallery.readIndex.watch': '落后的成员 3 先问要追到哪里，追上之后才响应。',
  'gallery.readIndex.end': '成员 3 已追上读索引，返回了新值。',
  'gallery.readIndex.rule': '读请求要等到本成员应用到读索引',
  'gallery.learner.title': '学习者加入',
  'gallery.learner.text':
    '一台新机器以学习者身份加入：得到全部日志，但没有选票，所以在它落后时法定人数不变。追上之后被提升为投票成员。',
  'gallery.learner.watch': '方块先学完日志，再成为投票成员，变成圆形。',
  'gallery.learner.end': '成员 4 已追上进度并有了投票权，所以变成了圆形。',
  'gallery.jointConsensus.title': '联合共识',
  'gallery.jointConsensus.text':
    '成员变更经过联合配置：有一段时间，每个决定都同时需要旧成员的多数派和新成员的多数派。两者因此不会作出不同的决定。成员 5 应用了移出自己的条目后立即停止，但在变更完成之前，它仍算作旧的五个成员之一。',
  'gallery.jointConsensus.watch': '成员 5 停止。有一段时间，写入需要新旧两组成员各自过半同意。',
  'gallery.jointConsensus.end': '变更完成：成员 5 已移出，由其余四个成员作决定。',
  'gallery.transfer.title': '移交领导权',
  'gallery.transfer.text':
    '领导者先确认成员 3 拥有全部日志，再让它立刻竞选。不必等超时就能当选，集群只有一次往返的时间没有领导者。',
  'gallery.transfer.watch': '领导者让成员 3 立即竞选，几乎没有空档。',
  'gallery.transfer.end': '成员 3 成为下一个任期的领导者，写入照常进行。',
  'gallery.snapshot.title': '用快照追赶',
  'gallery.snapshot.text':
    '成员 3 宕机期间，其他成员不断写入并裁剪了日志。它需要的条目已经没有了，领导者便直接发送快照，再发之后的条目。',
  'gallery.snapshot.watch': '条目已经没有了，成员 3 直接得到快照。',
  'gallery.snapshot.end': '成员 3 已安装快照，存储与其他成员相同。',
  'gallery.bridge.title': '桥接分区',
  'gallery.bridge.text':
    '两半互相看不见，但都能看到成员 3。预投票与法定人数检查一起保住唯一的领导者：还能听到它的成员拒绝另选。',
  'gallery.bridge.watch': '只有成员 3 看得到两边，领导者仍然只有一个。',
  'gallery.bridge.end': '成员 4 和 5 拉不到票。成员 1 仍是领导者，照常提交。',
  'gallery.oneWay.title': '单向链路',
  'gallery.oneWay.text':
    '领导者能发不能收：它的心跳使别人不发起选举，自己却什么也提交不了。法定人数检查让它退位，其他成员另选。',
  'gallery.oneWay.watch': '领导者能发不能收，最后退位。',
  'gallery.oneWay.end': '现在成员 4 是领导者。成员 1 收不到消息，它的客户端仍在等。',
  'gallery.unsynced.title': '没有落盘的写入',
  'gallery.unsynced.text':
    '三台机器同时断电，只在页缓存里的内容可能丢失；而确认过的写入在响应之前就已在多数派上落盘，所以一条也不会丢。',
  'gallery.unsynced.watch': '全部断电，确认过的写入一条不少。',
  'gallery.unsynced.end': '三个成员都回来了：x=kept 还在，只丢了未确认的写入。',
  'gallery.unsynced.rule': '成员只确认已经落盘的内容',
  'gallery.forgottenVote.title': '投过的票要记住',
  'gallery.forgottenVote.text':
    '成员 3 投票给成员 1，随即断电，又在同一任期恢复。它记得自己的投票，所以拒绝成员 2：一个任期一票，宕机也不例外。',
  'gallery.forgottenVote.watch': '成员 3 重启后仍记得投过的票，拒绝再投。',
  'gallery.forgottenVote.end': '成员 2 只有自己的一票，所以任期 2 只有一个领导者。',
  'gallery.forgottenVote.rule': '投票落盘之后才送出',
  'gallery.shorterLog.title': '不投给更短的日志',
  'gallery.shorterLog.text':
    '成员 5 曾被隔离，缺少已提交的条目。它竞选时，拥有这些条目的成员都拒绝投票。领导者总是持有全部已提交的条目。',
  'gallery.shorterLog.watch': '成员 5 缺少条目，得不到选票。',
  'gallery.shorterLog.end': '持有 x=kept 的成员 2 当选，成员 5 正在追赶。',
  'gallery.shorterLog.rule': '只投给日志至少和自己一样新的成员',
  'gallery.leaseClock.title': '租约读与慢时钟',
  'gallery.leaseClock.text':
    '使用租约读时，领导者只要相信租约有效，就直接从内存响应。它的时钟偏慢，相信得太久：其他成员已经另选并写入，它却给出旧值。所以服务器默认不这样读。',
  'gallery.leaseClock.watch': '时钟偏慢，旧领导者 1 立刻响应，却是旧数据。',
  'gallery.leaseClock.end': '其他成员早已提交 x=new，成员 1 却返回了“old”。',
  'gallery.evenSize.title': '四个成员只容忍一个故障',
  'gallery.evenSize.text':
    '四个成员的法定人数是三：宕机一个还能写入，宕机两个就停止。三个成员也能容忍一个，所以偶数个成员只增加开销，不提高容错能力。',
  'gallery.evenSize.watch': '宕机一个还能写入，宕机两个就只能等待。',
  'gallery.evenSize.end': '成员 3 回来了，四个中的三个提交了等待已久的写入。',
  'gallery.hasty.title': '谁算多数派',
  'gallery.hasty.text':
    '领导者被隔离，有一条写入只有它自己持有。它不能提交，而其他成员在同一索引写入了别的内容。',
  'gallery.hasty.watch': '领导者被隔离，带着一条只有它持有的写入。',
  'gallery.hasty.end': '那条孤立的写入仍是虚线框，多数派在同一位置提交了别的条目。',
  'gallery.hasty.rule': '条目只能由多数派提交',
  'gallery.noProgress.title': '五个成员宕机三个',
  'gallery.noProgress.text':
    '五个成员宕机三个，什么也决定不了：写入和线性一致读都在等待。串行化读仍能响应，但可能是旧数据。恢复一个成员，一切继续。',
  'gallery.noProgress.watch': '五个成员只剩两个：请求都在等待，没有一个得到错误的结果。',
  'gallery.noProgress.end': '成员 3 回来了，五个中的三个响应了等待中的请求。',

  'share.button': '分享',
  'share.title': '分享与导出',
  'share.what': '内容',
  'share.told': '这一步，从头开始',
  'share.run': '当前画面',
  'share.name': '标题',
  'share.untitled': '一次分享的运行',
  'share.topic': '分享给你',
  'share.from': '从何处播放',
  'share.shortly': '两秒之前',
  'share.start': '最开始',
  'share.moment': '{seconds} 秒：{what}',
  'share.link': '链接',
  'share.embed': '嵌入代码',
  'share.copy': '复制',
  'share.copied': '已复制',
  'share.unframed':
    '本服务器不允许其他网页嵌入。请用 npm run lab:export 导出静态文件，另行托管，再从那里复制代码。',
  'share.what-if': '模拟：{size} 个成员的集群失去一个成员。这不是你的集群。',
  'share.outdated':
    '这个链接由较早版本的 Quoin 生成，已无法播放。请用那个版本的实验室打开它，或者重新生成链接。',
  'share.damaged': '无法打开这个链接：它的一部分缺失或被改动了。',
  'share.newer': '这个链接由较新版本的 Quoin 生成，请在那个版本的实验室中打开。',
  'share.unknown': '这个实验室里没有名为“{name}”的步骤或场景。',
  'share.other-release':
    '这个链接由 Quoin {made} 生成。Quoin {running} 会执行相同的操作，但事件和结果可能不同。',
  'share.other-release-same': '这个链接由 Quoin {made} 生成。Quoin {running} 会执行相同的操作，且指纹一致。',
  'share.other-build':
    '这个链接由 Quoin {made} 的另一个构建生成。当前构建会执行相同的操作，但事件和结果可能不同。',
  'share.seed-only':
    '这个链接由 Quoin {made} 的某个构建生成。当前的 {running} 构建会运行相同的种子，但故障和结果可能不同。',
  'share.unchecked': '这个链接不含指纹。操作相同，但事件可能与原来的运行不同。',
  'share.close': '关闭',
};
