/** The stage, the logs and the caption as a video: painted on a canvas frame by frame, and recorded by the browser. */
import { createSignal, flush } from 'solid-js';
import { Painter } from './painter.ts';

const FRAMES_A_SECOND = 25;
const BITS_A_SECOND = 4_000_000;
const TYPES: readonly string[] = ['video/webm;codecs=vp9', 'video/webm;codecs=vp8', 'video/webm'];
/** The picture's content. */
const PARTS = '.stage-place, .caption-text';

interface Recording {
  readonly recorder: MediaRecorder;
  readonly painter: Painter;
}

const [recording, setRecording] = createSignal<Recording | null>(null);

const typeOf = (): string | undefined =>
  typeof MediaRecorder === 'undefined'
    ? undefined
    : TYPES.find((type) => MediaRecorder.isTypeSupported(type));

export const canRecord = (): boolean => typeOf() !== undefined;
export const isRecording = (): boolean => recording() !== null;

export function startRecording(): void {
  const mimeType = typeOf();
  if (mimeType === undefined || isRecording()) return;
  const painter = new Painter(PARTS);
  const stream = painter.canvas.captureStream(FRAMES_A_SECOND);
  const recorder = new MediaRecorder(stream, { mimeType, videoBitsPerSecond: BITS_A_SECOND });
  const parts: Blob[] = [];
  recorder.addEventListener('dataavailable', ({ data }) => parts.push(data));
  recorder.addEventListener('stop', () => save(new Blob(parts, { type: 'video/webm' })));
  // The first picture is painted right away, without the dialog that began the recording.
  flush(() => setRecording({ recorder, painter }));
  const paint = (): void => {
    if (recording()?.painter !== painter) return;
    painter.paint();
    setTimeout(() => requestAnimationFrame(paint), 1_000 / FRAMES_A_SECOND / 2);
  };
  paint();
  recorder.start(1_000);
}

/** Ends the recording, and hands the file over as a download. */
export function stopRecording(): void {
  const current = recording();
  setRecording(null);
  current?.recorder.stop();
}

function save(video: Blob): void {
  const address = URL.createObjectURL(video);
  const link = document.createElement('a');
  link.href = address;
  link.download = 'raft-lab.webm';
  link.click();
  // The download has its own hold on the data by then.
  setTimeout(() => URL.revokeObjectURL(address), 60_000);
}
