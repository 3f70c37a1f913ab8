/** The causes and remedies of refusals in Chinese. */
import type { RefusalReason } from '../../../src/admin/console/protocol.ts';

const WRITE_LESS = '请检查磁盘延迟和 CPU 限额，并用 quoinctl top 找出负载最重的客户端。';

export const REFUSAL_TEXTS: Readonly<Record<RefusalReason, readonly [cause: string, remedy: string]>> = {
  descriptors: [
    '连接已用尽打开文件数的上限',
    '请提高上限（systemd 中的 LimitNOFILE），或查找泄漏连接的客户端。',
  ],
  'connection-memory': ['内存容纳不下这些连接', '请给成员更多内存，或查找泄漏连接的客户端。'],
  handshakes: ['正在进行的 TLS 握手过多', '请给成员更多内存，或让客户端在重连前随机等待一段时间。'],
  flood: [
    '有客户端在一条连接上发送了过多的 ping、重置或未完成的调用',
    '请让客户端的 ping 间隔不短于 --grpc-keepalive-min-time，减少取消调用，并及时读取响应。',
  ],
  'request-memory': [
    '客户端同时发送的数据超出了请求可用的内存',
    '请给成员更多内存，或让客户端错开发送大请求。',
  ],
  'rate-limit': [
    '有客户端超出了速率限制',
    '请让该客户端放慢速度，或提高 --user-rate-limits 或 --prefix-rate-limits。',
  ],
  watchers: ['内存容纳不下这些 watcher', '请给成员更多内存，或查找泄漏 watch 的客户端。'],
  'open-calls': [
    '内存容纳不下未结束的 watch、续租、锁和选举调用',
    '请给成员更多内存，或查找泄漏此类调用的客户端。',
  ],
  'read-queue': [
    '读请求到达的速度超过了成员的处理能力',
    '请检查 CPU 限额，并用 quoinctl top 找出负载最重的客户端。',
  ],
  'response-memory': ['内存容纳不下这些响应', '请给成员更多内存，或让客户端分页读取。'],
  'response-files': ['临时文件容纳不下这些大响应', '请释放数据卷的空间，或让客户端分页读取。'],
  'compacted-read': ['一次很大的读取反复被压缩打断', '请降低压缩频率，或让客户端分页读取。'],
  'write-queue': ['写请求到达的速度超过了集群的提交能力', WRITE_LESS],
  'proposal-queue': ['等待领导者接收的数据过多', WRITE_LESS],
  'stalled-writes': [
    '写入几乎没有进展，且一条连接上等待的写请求多到会阻塞该连接的其他调用',
    '请检查磁盘延迟，并确认集群有领导者。请让客户端减少同时发送的写请求。',
  ],
  'stalled-disk': [
    '成员的磁盘停顿，因此它让客户端改用其他成员',
    '请检查磁盘是否变慢、故障或已满。请为客户端配置所有成员的端点。',
  ],
  'cut-off': ['成员联系不上领导者，因此它让客户端改用其他成员', '请启动缺失的成员，并检查成员之间的网络。'],
  'no-leader': ['请求排队期间成员没有领导者', '请启动缺失的成员，并检查成员之间的网络。'],
  logins: ['等待校验密码的登录过多', '请让客户端复用令牌，或降低 --bcrypt-cost 后重新设置密码。'],
  'membership-changes': ['待处理的成员变更过多', '请一次只做一项变更。'],
  inspection: ['正在进行的搜索和列举过多', '请关闭部分控制台页面，或减少同时运行的 quoinctl du 等命令。'],
};
