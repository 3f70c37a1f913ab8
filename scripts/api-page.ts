/** The reference of the v3 RPCs and their fields, for `npm run reference`. The descriptions are the comments in `proto`. */
import { join } from 'node:path';
import protobuf, { type Enum, type Field, type Method, type Service, type Type } from 'protobufjs';
import { RPC_METHODS } from '../src/rpc/wire/index.ts';
import { GENERATED, table } from './reference-pages.ts';

const FILES = ['rpc.proto', 'v3lock.proto', 'v3election.proto'];
const PACKAGES = ['etcdserverpb', 'v3lockpb', 'v3electionpb'];

const INTRODUCTION = `These are the RPCs of etcd's v3 API, as Quoin serves them, for any language. Generate a gRPC client from the files in [\`proto\`](../../proto), or
[post JSON](../guides/curl.md) to the given path. In JSON, \`bytes\` are base64 and 64-bit numbers are strings. A field that you leave out is 0, false or empty.

Other pages have [the errors](errors.md), [the limits](limits.md), [the guarantees](../concepts/guarantees.md) and [the differences from etcd](compatibility.md).`;

function describe({ comment, fullName }: Service | Method | Field): string {
  if (!comment) throw new Error(`${fullName} needs a comment in its .proto file, for the reference`);
  return comment.replaceAll('\n', ' ');
}

const linkTo = (name: string): string => `[${name}](#${name.toLowerCase()})`;
const isType = (type: Type | Enum | null): type is Type => type instanceof protobuf.Type;

function meaningOf(field: Field): string {
  const type = field.resolvedType;
  if (field.name === 'header') return 'The cluster, the member and the revision.';
  const sentences = [describe(field)];
  if (type instanceof protobuf.Enum) {
    const values = Object.entries(type.values).map(([name, number]) => `\`${name}\` (${number})`);
    sentences.push(`One of ${values.join(', ')}.`);
  }
  return sentences.join(' ');
}

function fieldsOf(type: Type): string[] {
  const rows = type.fieldsArray.map((field) => {
    const { resolvedType, repeated } = field.resolve() as Field;
    const scalar = resolvedType === null ? field.type : 'enum';
    const name = isType(resolvedType) ? linkTo(resolvedType.name) : scalar;
    return [`\`${field.name}\``, repeated ? `list of ${name}` : name, meaningOf(field)];
  });
  const choices = type.oneofsArray.map(
    ({ oneof }) => `At most one of ${oneof.map((name) => `\`${name}\``).join(', ')} is set.`,
  );
  return [table(['Field', 'Type', 'Meaning'], rows), ...choices];
}

class ApiPage {
  /** The messages that a field refers to, and that therefore need a heading. */
  readonly #shared = new Set<Type>();
  readonly #shown = new Set<Type>();

  constructor(services: readonly Service[]) {
    for (const { methodsArray } of services)
      for (const method of methodsArray)
        for (const type of [method.resolvedRequestType!, method.resolvedResponseType!])
          this.#noteFieldsOf(type);
  }

  #noteFieldsOf({ fieldsArray }: Type): void {
    for (const { resolvedType: type } of fieldsArray) {
      if (!isType(type) || this.#shared.has(type)) continue;
      this.#shared.add(type);
      this.#noteFieldsOf(type);
    }
  }

  service(service: Service): string[] {
    const methods = service.methodsArray.flatMap((method) => this.#method(service, method));
    return [`## The service ${service.name}`, describe(service), ...methods];
  }

  #method(service: Service, method: Method): string[] {
    const path = `/${service.fullName.slice(1)}/${method.name}`;
    const [jsonPath] = RPC_METHODS.find((each) => each.path === path)!.gatewayPaths;
    return [
      `### ${method.name}`,
      describe(method),
      `The gRPC method is \`${path}\`${jsonPath === undefined ? '' : `, and the JSON path is \`${jsonPath}\``}.`,
      ...this.#message('The request', method.resolvedRequestType!, method.requestStream === true),
      ...this.#message('The response', method.resolvedResponseType!, method.responseStream === true),
    ];
  }

  #message(role: string, type: Type, isStream: boolean): string[] {
    const begin = `${role} is ${isStream ? 'a stream of ' : ''}`;
    if (this.#shown.has(type) && this.#shared.has(type)) return [`${begin}${linkTo(type.name)}.`];
    this.#shown.add(type);
    const subject = `${begin}\`${type.name}\``;
    const names = Object.keys(type.fields).join();
    if (this.#shared.has(type)) return [`#### ${type.name}`, `${subject}:`, ...fieldsOf(type)];
    if (names === '') return [`${subject}, which has no fields.`];
    if (names === 'header') return [`${subject}, which has only a [\`header\`](#responseheader).`];
    return [`${subject}:`, ...fieldsOf(type)];
  }

  sharedMessages(): string[] {
    const types = [...this.#shared].filter((type) => !this.#shown.has(type));
    types.sort((a, b) => a.name.localeCompare(b.name, 'en'));
    return types.flatMap((type) => [
      `### ${type.name}`,
      ...(type.comment ? [type.comment.replaceAll('\n', ' ')] : []),
      ...(type.fieldsArray.length === 0 ? ['It has no fields.'] : fieldsOf(type)),
    ]);
  }
}

export function apiPage(protoFolder: string): string {
  const root = new protobuf.Root();
  root.loadSync(
    FILES.map((name) => join(protoFolder, name)),
    { keepCase: true, alternateCommentMode: true },
  );
  root.resolveAll();
  const services = PACKAGES.flatMap((name) => (root.lookup(name) as protobuf.Namespace).nestedArray).filter(
    (each) => each instanceof protobuf.Service,
  );
  const page = new ApiPage(services);
  const contents = services.map(({ name, methodsArray }) => [
    `[${name}](#the-service-${name.toLowerCase()})`,
    methodsArray.map((method) => linkTo(method.name)).join(', '),
  ]);
  return `${[
    '# The v3 API',
    GENERATED,
    INTRODUCTION,
    table(['Service', 'RPCs'], contents),
    ...services.flatMap((service) => page.service(service)),
    '## Shared messages',
    ...page.sharedMessages(),
  ].join('\n\n')}\n`;
}
