/** The findings of `doctor` in Chinese, by code and variant. The server's English text has the figures, and can be unfolded. */
import type { FindingRow } from '../../../src/admin/console/protocol.ts';
import { REFUSAL_TEXTS } from './refusals.ts';

const LATER = '请先解决上面的问题，之后这里会给出处理步骤。';
const SET_ASIDE = 'quoinutl copies set-aside --data-dir DIR';
const IF_LOST = '如果它们的主机已永久丢失，请按 docs/guides/lost-quorum.md 中的步骤处理。';
const UNKNOWN = '从这里无法检查它，它可能仍在正常工作。请先检查网络，再查看它的日志。';
const DISK = '每次写入都要等待磁盘。请把数据移到更快的或专用的磁盘上。';
const MISPLACED = '优先级最高，但不是领导者';
const SAVE_SNAPSHOTS = '问题解决之前，请保存快照。';
const READS = '请检查它的 CPU 和磁盘，再检查它与领导者之间的网络是否丢包、带宽不足或 MTU 有误。';
const LINK =
  '请从两个方向检查它们之间的防火墙、代理和 MTU。链路修复之前，请勿停止或重启中转成员；“成员”页面会标出它。';
const WAIT = '无需处理。';
const RECOVERS = '问题解决后，领导权会自动移交。';

export const FINDINGS: Readonly<Record<string, readonly [title: string, remedy: string]>> = {
  'quorum-lost': [
    '集群失去了多数派',
    '请启动缺失的成员或重新扩容；如有成员在等待或修复，请先查看其原因。只有在它们的磁盘永久丢失时，才按照 docs/guides/lost-quorum.md 从幸存成员或备份恢复；两者都可能丢失最近的写入。如果改用 --force-new-cluster 启动幸存成员，新的写入会重复使用丢失写入的修订版本号。',
  ],
  'quorum-lost cut-off': [
    '无法联系到多数成员',
    `可能是网络隔离了这一侧，其他成员也许仍在服务。在做任何变更之前，请检查网络，并在缺失成员的主机上运行 doctor。${IF_LOST}`,
  ],
  'quorum-lost unconfirmed': [
    '集群失去了多数派',
    `请启动缺失的成员，并检查到它们的网络；其中一些可能仍在运行。${IF_LOST}`,
  ],
  'quorum-lost own-view': [
    '响应的成员不足多数',
    '除非是防火墙隔离了本成员，否则集群已无法写入。请启动缺失的成员；如果无法启动，请从另一台主机检查它们：',
  ],
  'quorum-lost no-survivor': [
    '没有成员响应',
    '成员已停止，或者通往它们的隧道或防火墙已关闭。请检查到成员的路由，并启动未运行的成员。',
  ],
  'member-closed unknown': ['无法访问', UNKNOWN],
  'member-silent unknown': ['没有响应', UNKNOWN],
  'member-refused peer': [
    '正在监听，但握手失败',
    '请检查两个成员的 --peer-cert-file 和 --peer-trusted-ca-file 文件。',
  ],
  'quorum-at-risk': [
    '再有一个成员故障，集群就会失去多数派',
    '在做其他变更之前，请先恢复缺失的成员，并立即保存快照：',
  ],
  'no-leader': ['没有成员拥有领导者', '多数成员正在运行，它们很可能无法互相连通。请检查对等 URL 和防火墙。'],
  'member-without-leader': [
    '没有领导者，而其他成员有',
    '它会拒绝写入，读到的数据也会过时。请检查它与其他成员之间的网络。',
  ],
  'even-voters': ['投票成员的数量是偶数', '偶数个成员不会比少一个时更能容错。请添加或移除一个成员：'],
  'even-voters autopilot': [
    '投票成员的数量是偶数',
    '请在 --initial-cluster、--autopilot-size 或 --autopilot-size-file 中把期望的成员数设为奇数，之后成员会自动添加或移除。',
  ],
  'member-closed': [
    '未运行或无法访问',
    '请查看它的日志末尾并重新启动它。如果磁盘已丢失，则需要替换它；使用 --autopilot 时直接启动即可。',
  ],
  'member-silent': [
    '没有响应',
    '成员在启动、等待多数派或修复数据时不提供服务。请检查它的日志和网络，只有在毫无进展时才重启。',
  ],
  'member-refused': [
    '正在监听，但握手失败',
    '请检查 TLS 设置：--cacert、--cert 和 --key。成员的内存或文件描述符不足时也会关闭新连接，并在日志中记录“too many open connections”。',
  ],
  'member-starting': [
    '正在运行，但尚未提供服务',
    '它正在打开数据、等待多数派或追赶领导者。请启动已停止的其他成员，不要重启它。',
  ],
  'member-waiting': [
    '正在运行，但在等待',
    '原因消除后它会自行继续，否则请选择它给出的一种处理办法。重启没有帮助；它的数据可能是唯一的副本，请不要删除任何文件。',
  ],
  'member-withdrawn': [
    '内存容纳不下数据，已暂停参与集群',
    '它保留自己的文件，但不服务客户端、不投票，也不上传备份，集群因此少了一个最新的副本。请按指标 quoin_withdrawn_memory_needed_bytes 为它增加内存，之后它会自行恢复。如果不足的是 JavaScript 堆，它的日志会给出所需的大小。在它恢复之前，请不要重启其他成员。',
  ],
  'member-repairing': [
    '正在修复文件',
    '修复需要一个健康的成员和足够的磁盘空间。两者都具备时请等待，不要重启它；否则请选择它给出的一种处理办法。',
  ],
  'member-twin': [
    '两个进程在充当同一个成员',
    `请停止不在成员列表中对等 URL 上的那个进程。要让它成为独立的成员，请给它另一个名字，并对它运行 ${SET_ASIDE}。`,
  ],
  'cluster-replaced': [
    '归档中记录着本集群已被一次恢复所取代',
    '如果要保留本集群，请停止恢复出的集群，并用这些成员的集群文件运行 quoinutl backup reinstate --cluster-file FILE 撤回该记录。否则请停止这些成员，并在它们的主机上用恢复出的集群的文件运行 quoin join。',
  ],
  'histories-differ': [
    '这些成员的集群 ID 相同，但属于相互独立的集群',
    `请不要删除任何文件，先为仍在服务的每一方保存快照，再决定保留哪一个集群；成员最多的一方未必正确。然后停止其他集群的每个成员，对它运行 ${SET_ASIDE}，再启动它。`,
  ],
  'list-spans-clusters': [
    '期望的成员属于不同的集群',
    `如果列表中的地址有误，请更正。如果它们应属于同一个集群，请决定保留谁的数据，然后停止其他成员，对它们运行 ${SET_ASIDE}，再启动它们。`,
  ],
  'lists-differ': ['各成员期望的成员列表不同', '请让所有成员使用相同的 --initial-cluster 和相同的规模。'],
  'voters-missing': [
    '投票成员少于期望的数量',
    '请启动缺失的成员，它们会自行加入。如果集群本应更小，请调低规模或缩短列表。',
  ],
  'autopilot-blocked': ['自动管理无法继续', '请按该成员报告的原因处理。原因消除后它会自行继续。'],
  'force-new-cluster-set': [
    '启动时带有 --force-new-cluster',
    `每次带此参数启动都会把该成员分离成独立的集群。请去掉该参数并重启它。如果其他成员仍在服务，运行 ${SET_ASIDE} 之后它可以重新加入。`,
  ],
  'repairs-repeat': [
    '短时间内多次修复',
    '如果日志报告损坏或 I/O 错误，请更换磁盘；如果报告空间不足，请扩容；如果报告被移除，请查明是谁移除了它。',
  ],
  'action-repeats': [
    '同一个自动操作反复发生',
    '请在它的日志中搜索 "automatic action"，并消除其中给出的原因。如果是修复，请更换磁盘。',
  ],
  'copies-take-room': [
    '保留的数据目录占用了磁盘空间',
    '请用 quoinutl copies list 查看。来自集群其他世代（例如恢复之前）的保留数据目录可能是某些写入的唯一记录；确定不再需要后，再用 quoinutl copies delete 删除。',
  ],
  'cluster-file-differs': [
    '磁盘上的集群文件与正在使用的密钥不一致',
    '请先放回当前的集群文件，再重启该成员；否则它会被隔离，或重新启用已弃用的密钥。',
  ],
  'rotation-unfinished': [
    '密钥轮换尚未完成',
    '旧密钥仍可访问集群。请在每台主机上依次运行 quoin rotate 的 trust、present 和 drop 三个步骤。',
  ],
  'member-unstarted': ['已添加但从未启动', '请用添加时给出的参数启动它，或将它移除：'],
  'member-lags': ['落后于领导者', '它返回的数据可能已过时。请检查它的磁盘、CPU 和网络。'],
  'read-fails': ['正在运行，但无法完成线性一致读', `它的客户端请求会失败。${READS}`],
  'read-slow': ['线性一致读很慢', `它的客户端请求可能超时。${READS}`],
  'link-broken': [
    '它们之间的链路中断，消息经由另一个成员中转',
    `客户端不受影响，但集群的容错能力可能下降。${LINK}`,
  ],
  'link-broken quorum': [
    '它们之间的链路中断，消息经由另一个成员中转',
    `客户端不受影响，但中转成员一旦停止，集群就会失去多数派。${LINK}`,
  ],
  'member-flaps': ['连接反复中断', '请检查它的日志中是否有重启记录，并检查它的网络。'],
  'learner-lags': [
    '学习者落后于领导者',
    '追上进度之前无法提升它。如果差距没有缩小，说明它的磁盘或网络太慢。',
  ],
  'learner-not-promoted': [
    '已追上进度，但仍是学习者',
    '学习者不投票，不能提高容错能力。除非有意保留，否则请提升它：',
  ],
  'endpoint-unreachable': ['无法访问此端点', '请启动该成员，或把它从 --endpoints 中去掉。'],
  'endpoint-is-learner': ['此端点是学习者，不提供成员列表', '请在 --endpoints 中加入一个投票成员。'],
  'endpoint-is-learner standby': [
    '此端点是备用节点，不是集群成员',
    '请把 --endpoints 设为集群的成员。备用节点的 /health 会报告它的延迟。',
  ],
  'login-needed': ['成员要求登录', '请以拥有 root 角色的用户身份运行：'],
  'several-clusters': ['这些端点属于不同的集群', '请只使用同一个集群的端点。'],
  'advertised-url-wrong': [
    '公布的客户端 URL 无法访问',
    '请使用客户端能访问的 --advertise-client-urls 重启它。',
  ],
  'advertised-url-internal': [
    '公布的名称只能在集群的网络内解析',
    '请在 --endpoints 中列出每个成员的地址，或在该网络内运行客户端。',
  ],
  'advertised-url-loopback': [
    '公布的是回环地址',
    '其他主机上的客户端无法访问它。请使用正确的 --advertise-client-urls 重启它。',
  ],
  'audit-log-partial': [
    '只有部分成员记录审计日志',
    '成员只记录自己收到的调用。请为每个成员加上 --audit-log；etcd 成员无法记录。',
  ],
  'audit-log-failing': [
    '无法写入审计日志，或成员启动以来丢失过日志行',
    '成员会继续服务，缓冲区写满后会丢弃日志行。请为其所在的卷腾出空间，或恢复其目录或读取方。',
  ],
  'alarm-nospace': [
    '数据库已达到配额（NOSPACE 告警）',
    '集群只接受读取和删除。请删除不需要的键或提高配额，然后依次压缩、整理碎片并解除告警：',
  ],
  'alarm-nospace stale': ['空间已经足够，但 NOSPACE 告警仍未解除', '解除告警后集群即可恢复写入：'],
  'alarm-nospace fragmented': ['数据库文件超出配额，但数据本身没有', '请整理碎片，然后解除告警：'],
  'alarm-nospace compacted': [
    '数据库已达到配额（NOSPACE 告警）',
    '历史已经压缩过，但 etcd 可能仍把释放的空间算作已用。如果数据库再次写满，请删除键或提高配额。请整理碎片，然后解除告警：',
  ],
  'alarm-nospace live-data': [
    '数据库已达到配额（NOSPACE 告警）',
    '历史已经压缩过。请删除不需要的键，或用更大的 --quota-backend-bytes 重启成员。',
  ],
  'alarm-nospace memory': [
    '数据已达到内存上限（NOSPACE 告警）',
    '集群只接受读取和删除。请按指标 quoin_memory_needed_bytes 为成员增加内存，或删除不需要的键并压缩，然后解除告警：',
  ],
  'memory-nearly-used': [
    '数据即将达到内存上限',
    '达到上限后，投票成员会触发 NOSPACE 告警；如果多数成员的内存大得多，它会改为暂停参与集群。请按指标 quoin_memory_needed_bytes 为成员增加内存，或删除不需要的键并压缩。如果不足的是 JavaScript 堆，请按指标 quoin_heap_needed_bytes 增大 --max-old-space-size。',
  ],
  'memory-stays-high': [
    '进程占用的内存持续接近上限',
    '内核无法回收这部分内存，达到上限时可能会终止该成员。请为它增加内存；如果数据、监听和连接占用不多，也可以在其他成员健康时重启它。如果数据量和负载不变，而指标 quoin_anonymous_memory_bytes 持续上升，请报告内存泄漏。',
  ],
  'history-not-compacted': [
    '旧修订版本占用了大量配额，而且没有任何压缩',
    '每次写入都会增加一个修订版本，配额用完后集群将拒绝写入。如果没有客户端负责压缩，请使用 --auto-compaction-retention 重启成员。',
  ],
  'unused-database': [
    '数据目录中有一个未使用的数据库',
    '成员启动时发现了两个数据库文件，并保留了不使用的那个。如果需要空间，请把它移到其他磁盘。在确认数据完整之前，请不要删除它。',
  ],
  'quota-too-small-for-etcd': [
    '配额对 etcd 来说太小',
    '同样的数据在 etcd 中可能需要两倍的空间。在添加 etcd 成员或换回 etcd 之前，请提高所有成员的 --quota-backend-bytes。',
  ],
  'quota-nearly-used': [
    '配额即将用完',
    '用完后集群将拒绝写入。请删除不需要的键、提高 --quota-backend-bytes，或释放空间。',
  ],
  'pages-exceed-quota': [
    '数据未超出配额，但它占用的页已超出',
    '对于这些数据，etcd 成员可能触发 NOSPACE 告警。在加入 etcd 成员或退回 etcd 之前，请提高所有成员的 --quota-backend-bytes。',
  ],
  'quotas-differ': [
    '各成员的配额不同',
    '最小的配额对整个集群生效。请使用相同的 --quota-backend-bytes 重启成员。',
  ],
  'database-fragmented': ['数据库文件大部分是空闲空间', '请逐个成员整理碎片：'],
  'alarm-corrupt': [
    '成员之间的数据不一致（CORRUPT 告警）',
    '告警可能指向健康的成员。在比较所有成员的哈希之前，不要移除任何成员：',
  ],
  'hashes-differ': ['键与其他成员不一致', '请从数据正确的成员保存快照，再替换损坏的成员：'],
  'disk-sync-slow': ['日志写入缓慢', DISK],
  'disk-commit-slow': ['数据库提交缓慢', DISK],
  'disk-sync-slow past': ['启动以来曾出现日志写入缓慢', DISK],
  'disk-commit-slow past': ['启动以来曾出现数据库提交缓慢', DISK],
  'disk-nearly-full': [
    '磁盘即将写满',
    '请扩容磁盘或删除其他文件。quoinutl copies list 会列出成员保留的旧数据。',
  ],
  'no-room-for-repair': [
    '磁盘的剩余空间不足以完成修复',
    '修复需要两倍于已用数据的空间。请扩容磁盘或删除其他文件。quoinutl copies list 会列出成员保留的旧数据。',
  ],
  'page-cache-unknown': [
    '成员无法查询数据库的哪些页面在页缓存中',
    '一次读取等待磁盘时，整个成员都会停顿。请在 Linux 上运行成员，并允许系统调用 mincore。在 systemd 单元中，请把它加入 SystemCallFilter。',
  ],
  'disk-stalled': [
    '磁盘没有响应，集群少了一个副本',
    '在此期间请勿停止其他成员。请检查磁盘是否已满，以及内核日志中是否有 I/O 错误。',
  ],
  'leader-changes': [
    '领导者频繁更换',
    '请检查磁盘、CPU 和网络。如果成员相距较远，请调大 --heartbeat-interval 和 --election-timeout。',
  ],
  'leader-misplaced': [MISPLACED, RECOVERS],
  'leader-misplaced move-leader': [
    `${MISPLACED}：领导权是手动转移的`,
    '领导权会在转移十分钟后自动返回。如需提前返回，请再次运行 move-leader。',
  ],
  'leader-misplaced older-member': [
    `${MISPLACED}：有成员运行 etcd，移交会丢失请求`,
    '请用 Quoin 替换那个成员，或者运行 move-leader。',
  ],
  'leader-misplaced old-leader': [
    `${MISPLACED}：现任领导者运行 etcd，不理会优先级`,
    '请用 Quoin 替换现任领导者，或者运行 move-leader。',
  ],
  'leader-misplaced back-off': [
    `${MISPLACED}：最近一小时内按优先级移交的次数过多`,
    '一小时之内会再次移交。请检查它的日志中是否有重启或停顿，或者运行 move-leader。',
  ],
  'leader-misplaced probation': [`${MISPLACED}：它恢复健康才几秒钟`, WAIT],
  'leader-misplaced unreachable': [`${MISPLACED}：它没有响应领导者`, RECOVERS],
  'leader-misplaced few-peers': [`${MISPLACED}：它能连通的投票成员比领导者少`, RECOVERS],
  'leader-misplaced slow-disk': [`${MISPLACED}：它的磁盘很慢`, RECOVERS],
  'leader-misplaced starting': [`${MISPLACED}：它仍在启动`, WAIT],
  'leader-misplaced stopping': [`${MISPLACED}：它正在停止`, WAIT],
  'leader-misplaced behind': [`${MISPLACED}：它尚未追上日志`, RECOVERS],
  'leader-misplaced starved': [`${MISPLACED}：它的 CPU 时间不足`, RECOVERS],
  'leader-misplaced low-memory': [`${MISPLACED}：它的内存不足`, RECOVERS],
  'heartbeat-too-short': [
    '心跳间隔短于网络往返时间',
    '请调大所有成员的 --heartbeat-interval 和 --election-timeout。',
  ],
  'clocks-apart': ['成员之间的时钟不一致', '请让所有主机使用相同的时间服务器。'],
  'versions-differ': ['各成员的版本不同', '请逐个成员完成升级，领导者放在最后。'],
  'releases-differ': ['各成员运行的发行版本不同', '如果这不是有意的，请逐个成员完成升级，领导者放在最后。'],
  'downgrade-under-way': ['降级正在进行', '请替换每个成员的程序，或取消降级：'],
  'settings-differ': ['各成员的设置不同', '请逐个成员使用相同的设置重启。'],
  'schemes-differ': ['部分成员使用 TLS，部分没有', '请让所有成员使用相同的协议。'],
  'certificate-expired': ['证书已过期', '请把新的证书和密钥写入原来的文件，无需重启。'],
  'certificate-ends-soon': ['证书即将过期', '请把新的证书和密钥写入原来的文件，无需重启。'],
  'cert-auth-without-tls': [
    '设置了要求证书，但相应的地址都没有使用 TLS',
    '任何能访问该端口的人都无需证书。如果监听地址都没有使用 TLS，本版本的 Quoin 不会启动。请在 --listen-client-urls 或 --listen-peer-urls 中使用 https 地址，或去掉 --client-cert-auth 或 --peer-client-cert-auth。',
  ],
  'client-can-join': [
    '对等端口接受客户端 CA 签发的任意名称的证书',
    '客户端可以凭自己的证书加入集群，从而绕过角色读写所有键。请在 --peer-trusted-ca-file 中为成员使用单独的 CA，或在 --peer-cert-allowed-cn 或 --peer-cert-allowed-hostname 中列出成员的名称。',
  ],
  'member-not-asked': [
    '只公布了不使用 TLS 的地址，因此没有向其发送登录凭据',
    '没有其他成员报告与它保持连接，它可能已停止。请把它的地址加入 --endpoints。使用 http:// 地址时，登录凭据会以明文发送。',
  ],
  'open-to-everybody': [
    '在公网地址上提供服务，且没有 TLS 或认证',
    '请先禁止外部访问该端口，再启用 TLS 或认证：',
  ],
  'backup-unrestorable': ['备份无法恢复', `原因见该成员的日志。${SAVE_SNAPSHOTS}`],
  'backup-unrestorable denied': [
    '备份无法恢复：读取归档被拒绝',
    `请检查归档的地址，并允许成员读取和列出归档。${SAVE_SNAPSHOTS}`,
  ],
  'backup-unrestorable listing': [
    '备份无法恢复：归档的对象列表有误',
    `请改用与 Amazon S3 一致地实现 ListObjectsV2 的服务器，或改用目录。${SAVE_SNAPSHOTS}`,
  ],
  'backup-unrestorable unavailable': [
    '备份无法恢复：读取归档已持续失败一分钟以上',
    `请检查归档所在的服务器或卷，以及网络。${SAVE_SNAPSHOTS}`,
  ],
  'backup-unrestorable damaged': [
    '备份无法恢复：最新的对象丢失或损坏',
    `请运行 quoinutl backup verify，并查明是什么改动了归档。${SAVE_SNAPSHOTS}`,
  ],
  'backup-unrestorable key': [
    '备份无法恢复：密钥与归档不匹配',
    `请为每个成员提供写入该归档时使用的 --backup-key-file。${SAVE_SNAPSHOTS}`,
  ],
  'backup-unrestorable foreign': [
    '备份无法恢复：该归档属于另一个集群',
    `请把 --backup-url 设为空的目录或前缀。${SAVE_SNAPSHOTS}`,
  ],
  'backup-behind': ['备份落后', '最近的写入还没有进入归档。请检查存储桶或目录是否可用，以及上传成员的日志。'],
  'backup-failing': ['备份任务失败', '请在该成员的日志中查看原因，并检查存储桶、凭据和剩余空间。'],
  'backup-unverified': [
    '备份的定期校验被跳过',
    '原因是内存不足，或者所需对象位于冷存储中。请查看成员的日志，然后为成员增加内存，或在另一台主机上运行 quoinutl backup verify。',
  ],
  'backup-damaged': [
    '备份归档已损坏',
    '部分时间点可能无法恢复。请校验归档以确定可恢复的范围，并立即保存快照。',
  ],
  'backup-forked': [
    '备份归档出现分叉',
    '有两个集群写入了同一个归档，恢复时必须指定 --timeline。恢复之后，旧集群的主机可能仍在为客户端提供服务，请先停止它们。请为其他集群设置单独的 --backup-url，并用 quoinutl backup prune 删除它的时间线；如果它是恢复之前的旧集群，请加上 --end-only 以保留其数据。',
  ],
  'backup-lost': [
    '先前的备份已从归档中消失',
    '更早的状态无法恢复。请确认备份卷已挂载，且没有其他程序删除存储桶中的对象。',
  ],
  'backup-not-encrypted': [
    '备份归档未加密',
    '能读取归档的人可以得到所有值、密码哈希和近期的登录令牌。如需加密，请用 --backup-key-file 和一个空的 --backup-url 位置启动每个成员。使用 --config-file 时，请把两项都写在该文件中。',
  ],
  'backup-credentials': [
    '--backup-credentials 文件中有一行可能被误读',
    '备份可能使用了错误的密钥或服务器，恢复命令也会拒绝该文件。成员启动时会在日志中给出行号。请修正该文件，然后重启成员。',
  ],
  'backup-clock': [
    '成员的时钟发生过跳变，或与上一个上传成员、存储桶的时钟不一致',
    '恢复到时钟出错期间的时间点可能会被拒绝，按修订号恢复不受影响。请检查主机的时间同步。',
  ],
  'requests-refused': ['拒绝了请求或连接', '请查看该成员的日志。'],
  ...Object.fromEntries(
    Object.entries(REFUSAL_TEXTS).map(([reason, [cause, remedy]]) => [
      `requests-refused ${reason}`,
      [`拒绝了请求或连接：${cause}`, remedy],
    ]),
  ),
  'descriptors-nearly-used': ['文件描述符即将用完', '请提高打开文件数的上限，或查找泄漏连接的客户端。'],
};

/** Returns undefined for a finding that has no translation, which is then shown in English. */
export function chineseFinding({ code, variant }: FindingRow): { title: string; remedy: string } | undefined {
  const text = FINDINGS[`${code} ${variant}`] ?? FINDINGS[code];
  return text && { title: text[0], remedy: variant === 'later' ? LATER : text[1] };
}
