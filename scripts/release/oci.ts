/** Writes images as a tar file in the OCI image layout, which `ctr`, `podman`, `skopeo` and `docker load` read. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Architecture } from './runtime.ts';
import { BUILD_DATE, sha256, tar, writeFile } from './tools.ts';

export interface Layer {
  readonly compressed: Buffer;
  /** The digest of the uncompressed tar file. */
  readonly diffId: string;
}

/** The field `config` of the OCI image configuration. */
export interface RunConfig {
  readonly User: string;
  readonly Env: readonly string[];
  readonly Entrypoint?: readonly string[];
  readonly Cmd: readonly string[];
  readonly WorkingDir?: string;
  readonly ExposedPorts?: Readonly<Record<string, object>>;
  readonly Volumes?: Readonly<Record<string, object>>;
  readonly Labels?: Readonly<Record<string, string>>;
}

export interface PlatformImage {
  readonly architecture: Architecture;
  readonly layers: readonly Layer[];
  readonly config: RunConfig;
}

const MEDIA = 'application/vnd.oci.image';

export function layerOf(folder: string, names = readdirSync(folder).sort(), owner = 0): Layer {
  const path = `${folder}.tar`;
  tar(path, folder, names, owner);
  const content = readFileSync(path);
  rmSync(path);
  return { compressed: gzipSync(content), diffId: `sha256:${sha256(content)}` };
}

/** `name` is a full reference, such as `localhost/quoin:1.0.0`. */
export function writeImage(
  path: string,
  name: string,
  images: readonly PlatformImage[],
  scratch: string,
): void {
  const folder = mkdtempSync(join(scratch, 'layout-'));
  const add = (type: string, content: Buffer) => {
    writeFile(join(folder, 'blobs/sha256', sha256(content)), content);
    return { mediaType: `${MEDIA}.${type}`, digest: `sha256:${sha256(content)}`, size: content.length };
  };
  const addJson = (type: string, value: object) => add(`${type}.v1+json`, Buffer.from(JSON.stringify(value)));
  const documentOf = (type: string, fields: object) => ({
    schemaVersion: 2,
    mediaType: `${MEDIA}.${type}.v1+json`,
    ...fields,
  });
  const created = BUILD_DATE.toISOString();
  const parts = images.map(({ architecture, layers, config }) => {
    const platform = { architecture, os: 'linux' };
    const rootfs = { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) };
    const content = {
      config: addJson('config', { created, ...platform, config, rootfs }),
      layers: layers.map(({ compressed }) => add('layer.v1.tar+gzip', compressed)),
    };
    return { content, manifest: { ...addJson('manifest', documentOf('manifest', content)), platform } };
  });
  const manifests = parts.map(({ manifest }) => manifest);
  // Registries describe an image for several architectures by the annotations of its index.
  const index = addJson('index', documentOf('index', { manifests, annotations: images[0]!.config.Labels }));
  const annotations = { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': name };
  // Docker without containerd's image store reads only manifest.json, which has room for one architecture.
  const pathOf = ({ digest }: { digest: string }): string => `blobs/${digest.replace(':', '/')}`;
  const { config, layers } = parts[0]!.content;
  const files = {
    'index.json': documentOf('index', { manifests: [{ ...index, annotations }] }),
    'manifest.json': [{ Config: pathOf(config), RepoTags: [name], Layers: layers.map(pathOf) }],
    'oci-layout': { imageLayoutVersion: '1.0.0' },
  };
  for (const [file, value] of Object.entries(files)) writeFile(join(folder, file), JSON.stringify(value));
  tar(path, folder, readdirSync(folder).sort());
}
