/** Says that a video is being recorded, and ends it. */
import type { JSX } from '@solidjs/web';
import { Show } from 'solid-js';
import { t } from '../i18n/index.ts';
import { isRecording, stopRecording } from './recording.ts';

export function RecordingMark(): JSX.Element {
  return (
    <Show when={isRecording()}>
      <button type="button" class="recording" data-testid="record-stop" onClick={() => stopRecording()}>
        <span class="recording-dot" aria-hidden="true" />
        {t('record.stop')}
      </button>
    </Show>
  );
}
