/** Export, import, copy, rename and deletion, and the commands that the page offers. */
import { FILE_PROBLEMS, type FileProblem } from '../../../src/admin/key-file/index.ts';

const CHINESE_FILE_PROBLEMS: Readonly<Record<FileProblem, string>> = {
  empty: '文件是空的。',
  encoding:
    '该文件不是 UTF-8 文本，也不是带字节顺序标记的 UTF-16 文本。如果它是完整的导出文件，请以 UTF-8 保存。',
  'too-large': '文件太大，无法一次读入。请将它保存为 UTF-8，并使用“quoinctl import”。',
  'cut-off': 'JSON 尚未结束，文件就结束了，它可能被截断了。',
  'trailing-comma': 'JSON 不允许在结尾的 {detail} 之前有逗号。',
  syntax: '这不是有效的 JSON：此处不应出现 {detail}。',
  string: '此字符串含有换行、控制字符或无效的转义。反斜杠应写作 \\\\。',
  'other-form':
    '这不是导出文件。导入只接受 quoinctl export 所写的 JSON：{"keys": [{"key": "/a", "value": "text"}]}。',
  'too-deep': 'JSON 嵌套过深。',
  'two-results': '第二个 JSON 文档从这里开始。请将它们分成单独的文件导入。',
  'repeated-field': '字段 {detail} 出现了两次。',
  'no-keys': '此文件是不含任何键的结果。',
  shape: '这不是导出文件。纯文本的键请写成 {"keys": [{"key": "/a", "value": "text"}]}。',
  'unknown-field': '此处不支持字段 {detail}。',
  'missing-field': '此条目缺少 {detail}。',
  'not-string': '字段 {detail} 必须是用双引号括起的字符串。',
  'empty-key': '键不能为空。',
  'repeated-key': '键 {detail} 出现了两次。',
  lease: '{detail} 不是租约 ID。',
  'not-base64': '{detail} 不是 base64。纯文本请使用 "keys" 列表中的 "key" 和 "value" 字段。',
  'maybe-text':
    '{detail} 看起来是纯文本，但 "kvs" 列表存放的是 base64，解码后会变成二进制数据。纯文本请将列表命名为 "keys"。',
  'keys-only':
    '所有键都没有值（如同 --keys-only 的输出），导入会清空每个值。如果这些值确实为空，请使用“quoinctl export”。',
};

const FILE_TEXTS = Object.fromEntries(
  Object.entries(FILE_PROBLEMS).map(([problem, english]) => [
    `file.${problem}`,
    [english, CHINESE_FILE_PROBLEMS[problem as FileProblem]],
  ]),
) as Record<`file.${FileProblem}`, [string, string]>;

export const TRANSFER_TEXTS = {
  ...FILE_TEXTS,
  'file.position': ['Line {line}, column {column}:', '第 {line} 行，第 {column} 列：'],
  'command.shells': ['For {shells}.', '适用于 {shells}。'],
  'command.certificates': [
    'Add --cacert, --cert and --key if the cluster needs them.',
    '如果集群需要，请加上 --cacert、--cert 和 --key。',
  ],
  'prefix.actions': ['Actions: {prefix}', '操作：{prefix}'],
  'undo.drops-leases': [
    'Keys that have a lease now and had none then: {n}. Tick to confirm that they will never expire.',
    '有 {n} 个键现在带有租约，而当时没有。勾选以确认它们将永不过期。',
  ],
  'undo.too-large': [
    'The command below can restore eight times as much as the console.',
    '下面的命令能恢复的数据量是控制台的八倍。',
  ],
  'right.move': ['permission to read and write both the old and the new names', '新旧名称的读写权限'],
  'work.reading': ['Read {done} of {total}', '已读取 {done} / {total}'],
  'work.comparing': ['Compared {done} of {total}', '已比较 {done} / {total}'],
  'work.writing': ['Written {done} of {total}', '已写入 {done} / {total}'],
  'work.nothing': ['No key has been written.', '尚未写入任何键。'],
  'work.stopped': ['Stopped.', '已停止。'],
  'work.conflict': [
    'A key changed after the preview, so this stopped.',
    '预览之后有键发生变化，操作已停止。',
  ],
  'work.lease-ended': [
    'A lease ended after the preview, so this stopped.',
    '预览之后有租约结束，操作已停止。',
  ],
  'work.import-part': [
    'Keys imported: the first {done} of {total}.',
    '已导入 {total} 个键中的前 {done} 个。',
  ],
  'work.copy-part': ['Keys copied: the first {done} of {total}.', '已复制 {total} 个键中的前 {done} 个。'],
  'work.rename-part': [
    'Keys renamed: the first {done} of {total}. The others have their old names.',
    '已重命名 {total} 个键中的前 {done} 个，其余的仍使用旧名称。',
  ],
  'work.doubt': [
    'The last transaction, with {keys}, got no response and may still have been applied.',
    '最后一个事务（含 {keys}）没有得到响应，仍可能已经生效。',
  ],
  'export.button': ['Export…', '导出…'],
  'export.title': ['Export: {prefix}', '导出：{prefix}'],
  'export.help': [
    'The file has every key that you may read at one revision, with its value and the ID of its lease.',
    '文件包含同一修订版本下你可以读取的所有键，以及它们的值和租约 ID。',
  ],
  'export.format': ['Format', '格式'],
  'export.text': ['Readable', '可读文本'],
  'export.base64': ['Base64', 'Base64'],
  'export.text-help': [
    'JSON that you can read and edit. Only binary data is in base64.',
    '可以阅读和编辑的 JSON，只有二进制数据使用 base64。',
  ],
  'export.base64-help': ['The JSON that etcdctl prints.', '与 etcdctl 输出相同格式的 JSON。'],
  'export.reveal': ['Include masked values, which is logged', '包含隐藏的值（会记录到日志）'],
  'export.command': [
    'The command prints the file, and includes masked values.',
    '此命令会输出文件内容，并包含隐藏的值。',
  ],
  'export.done': ['Exported {keys}.', '已导出 {keys}。'],
  'export.withheld': [
    'Exported {keys}. Masked keys left out: {n}.',
    '已导出 {keys}，另有 {n} 个隐藏的键未导出。',
  ],
  'export.stopped': ['Stopped. No file was saved.', '已停止，未保存文件。'],
  'export.compacted': [
    'The history was compacted during the export, so the rest of revision {revision} is gone. No file was saved. Download again to export the current revision.',
    '导出期间历史被压缩，修订版本 {revision} 的其余部分已无法读取，未保存文件。再次下载即可导出当前修订版本。',
  ],
  'import.button': ['Import…', '导入…'],
  'import.title': ['Import keys', '导入键'],
  'import.help': [
    'Choose an export, or the output of "quoinctl get --write-out=json".',
    '选择导出的文件，或“quoinctl get --write-out=json”的输出。',
  ],
  'import.from': ['Prefix in the file', '文件中的前缀'],
  'import.to': ['Write below', '写入到前缀'],
  'import.renames': ['In each key, "{from}" becomes "{to}".', '每个键中的“{from}”将变为“{to}”。'],
  'slash.missing': [
    'The new prefix does not end with a slash, so it runs into the names: {key} becomes {to}.',
    '新前缀不以斜杠结尾，因此会与名称连在一起：{key} 将变为 {to}。',
  ],
  'slash.doubled': [
    'Only the new prefix ends with a slash, so the names get two: {key} becomes {to}.',
    '只有新前缀以斜杠结尾，因此名称中会出现两个斜杠：{key} 将变为 {to}。',
  ],
  'import.outside': [
    'The key {key} in the file does not begin with that prefix.',
    '文件中的键 {key} 不以该前缀开头。',
  ],
  'import.empty': ['The key {key} would get an empty name.', '键 {key} 的名称将变为空。'],
  'import.is-base64': ['The file really is in base64. Decode it.', '此文件确实是 base64，按 base64 读取。'],
  'import.summary': [
    '{create} new, {change} changed, {equal} equal.',
    '新增 {create} 个，修改 {change} 个，相同 {equal} 个。',
  ],
  'import.leases-ended': [
    'Skipped because the lease has ended: {keys} ({names}). Tick to import without that lease; a new key will then never expire.',
    '因租约已结束而跳过：{keys}（{names}）。勾选后将不带该租约导入，新建的键将永不过期。',
  ],
  'import.leased': [
    'Attached to the same lease as before, and expiring with it: {keys}.',
    '{keys}将绑定原来的租约，并随租约过期。',
  ],
  'import.omits-leases': [
    'This file does not record leases. The new keys will never expire, even if they were locks.',
    '此文件没有记录租约。新建的键将永不过期，即使它们原本是锁。',
  ],
  'import.partial': [
    'This file has only the first keys of its range, because it was read with a limit.',
    '此文件在读取时限制了数量，只包含范围内靠前的键。',
  ],
  'import.run': ['Import', '导入'],
  'import.done': ['Imported {keys}.', '已导入 {keys}。'],
  'move.rename-button': ['Rename…', '重命名…'],
  'move.copy-button': ['Copy…', '复制…'],
  'move.rename-title': ['Rename {key}', '重命名 {key}'],
  'move.copy-title': ['Copy {key}', '复制 {key}'],
  'move.rename': ['Rename', '重命名'],
  'move.copy': ['Copy', '复制'],
  'move.new-name': ['New name', '新名称'],
  'move.new-prefix': ['New prefix', '新前缀'],
  'move.rename-summary': ['{keys} to rename.', '将重命名 {keys}。'],
  'move.copy-summary': ['{keys} to copy.', '将复制 {keys}。'],
  'move.rename-done': ['Renamed {keys}.', '已重命名 {keys}。'],
  'move.copy-done': ['Copied {keys}.', '已复制 {keys}。'],
  'move.left': [
    'Still under the old prefix, because they were skipped or written meanwhile: {n}.',
    '另有 {n} 个键因被跳过或在此期间写入，仍在旧前缀下。',
  ],
  'move.overlap': [
    '{key} would become {to}, which is still below the old prefix. Move the keys to a temporary prefix first.',
    '{key} 会变成 {to}，仍在旧前缀之下。请借助第三个前缀中转。',
  ],
  'move.taken': [
    'New names that exist already: {n}, such as {key}. These are skipped. Tick to overwrite them.',
    '有 {n} 个新名称已存在（例如 {key}），将被跳过。勾选后将覆盖它们。',
  ],
  'move.taken-leases': [
    '{keys} will then lose the lease, and never expire.',
    '其中 {keys}将失去租约，永不过期。',
  ],
  'move.inside': [
    'Keys that are below the new prefix already, and stay as they are: {n}.',
    '有 {n} 个键已在新前缀之下，保持不变。',
  ],
  'move.equal': ['Keys that have an equal copy already: {n}.', '有 {n} 个键已存在相同的副本。'],
  'move.leased': [
    'Keys with a lease: {n}. They have the same lease under the new name.',
    '有 {n} 个键带有租约，新名称沿用同一租约。',
  ],
  'move.unmasked': [
    'Masked values that are not masked under the new name: {n}.',
    '有 {n} 个隐藏的值在新名称下将不再隐藏。',
  ],
  'move.atomic': [
    'This is one transaction: it happens completely or not at all.',
    '这是单个事务：要么全部完成，要么完全不执行。',
  ],
  'move.never-lost': [
    'Each key always has either its old or its new name.',
    '每个键在任何时刻都具有旧名称或新名称之一。',
  ],
  'upload.button': ['Upload…', '上传…'],
  'upload.title': ['Upload a value for {key}', '为 {key} 上传值'],
  'upload.file': ['The file becomes the value, byte for byte', '文件内容将逐字节成为值'],
  'upload.instead': ['Or take the value from a file', '或从文件读取值'],
  'upload.too-large': [
    'The file has {size}. The console writes values of up to {limit}.',
    '文件大小为 {size}，控制台最多写入 {limit} 的值。',
  ],
  'new.ttl': [
    'TTL in whole seconds (optional): the key is deleted after this time',
    'TTL（整数秒，可选）：到期后键将被删除',
  ],
  'new.taken': ['This key exists already.', '此键已存在。'],
  'edit.lease-ended': [
    "The key's lease ended while you were editing, and the key is gone. Nothing was written.",
    '在你编辑期间，此键的租约已结束，键已不存在。未写入任何内容。',
  ],
  'edit.detach': ['Write it without a lease. It will then never expire.', '不带租约写入，它将永不过期。'],
  'delete.title': ['Delete {key}', '删除 {key}'],
  'delete.prefix-title': ['Delete {keys} below {prefix}', '删除 {prefix} 下的 {keys}'],
  'delete.button': ['Delete', '删除'],
  'delete.anyway': ['Delete anyway', '仍然删除'],
  'delete.done': ['Deleted.', '已删除。'],
  'delete.gone': [
    'The key was already gone, so nothing was deleted.',
    '此键已不存在，因此没有删除任何内容。',
  ],
  'delete.all-gone': [
    'The keys were already gone, so nothing was deleted.',
    '这些键已不存在，因此没有删除任何内容。',
  ],
  'delete.count': ['{keys} at revision {revision}.', '共 {keys}，修订版本 {revision}。'],
  'delete.changed': [
    'A key was written after the preview. Nothing was deleted.',
    '预览之后有键被写入，未删除任何内容。',
  ],
  'delete.busy': [
    'Confirm again to delete whatever is below the prefix at that moment, including keys that you have not seen. A client that goes on writing will create keys again.',
    '再次确认将删除届时此前缀下的所有键，包括你没有看到的键。如果客户端继续写入，键会再次出现。',
  ],
  'delete.busy-key': [
    'Confirm again to delete the key, whatever its value is at that moment.',
    '再次确认将删除此键，无论届时它的值是什么。',
  ],
  'undo.stopped': ['Stopped. {done} The preview now shows the rest.', '已停止。{done}预览现在显示剩余部分。'],
  'delete.measuring': ['Checking whether this can be undone here…', '正在检查能否在此撤销…'],
  'delete.undoable': [
    'You can undo this under Changes until the history is compacted.',
    '在历史被压缩之前，可以在“变更”中撤销此操作。',
  ],
  'delete.too-large': [
    'This is too much for the console to restore. Until the history is compacted, "quoinctl undo" restores up to 1 GB at a time.',
    '数据量太大，控制台无法恢复。在历史被压缩之前，“quoinctl undo”每次最多可恢复 1 GB。',
  ],
  'delete.compacts': [
    'This cluster has been compacted before, and that may happen again at any moment. A compaction does not affect an exported file.',
    '此集群曾被压缩过，随时可能再次压缩。先导出则不受影响。',
  ],
  'delete.way-back': [
    'Until the history is compacted, this command brings the keys back. It shows its plan and asks first.',
    '在历史被压缩之前，此命令可以恢复这些键。它会先显示计划并请求确认。',
  ],
} as const;
