import type { JSX } from '@solidjs/web';
import { createSignal, Show } from 'solid-js';
import { decodeLossless } from '../../../src/base/stdx/index.ts';
import { FileField } from '../parts/small.tsx';
import { bytes } from '../texts/format.ts';
import { t } from '../texts/index.ts';

/** etcd's default request limit, for which the console's own limit on requests is made. */
const VALUE_BYTES_MAX = 1.5 * 1024 * 1024;

/** Reads a value from a file, byte for byte. `onRead` gets undefined while there is no usable file. */
export function ValueFile(props: {
  readonly label: string;
  readonly onRead: (value: string | undefined, isChosen: boolean) => void;
}): JSX.Element {
  const [problem, setProblem] = createSignal('');
  const read = async (file: File | undefined): Promise<void> => {
    props.onRead(undefined, file !== undefined);
    const isLarge = file !== undefined && file.size > VALUE_BYTES_MAX;
    setProblem(
      isLarge ? t('upload.too-large', { size: bytes(file.size), limit: bytes(VALUE_BYTES_MAX) }) : '',
    );
    if (file !== undefined && !isLarge)
      props.onRead(decodeLossless(new Uint8Array(await file.arrayBuffer())), true);
  };
  return (
    <>
      <FileField
        label={props.label}
        onChoose={(file) => read(file).catch((error) => setProblem(error.message))}
      />
      <Show when={problem()}>
        <p class="notice bad" role="alert">
          {problem()}
        </p>
      </Show>
    </>
  );
}
