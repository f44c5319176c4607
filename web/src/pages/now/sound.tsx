// SPDX-License-Identifier: Apache-2.0
// Two tones, repeated on every page while mail is stopped or urgent mail is late, until somebody
// acknowledges the alert.
import { computed, effect, signal } from '@preact/signals';
import { endedUnnoticed } from '../../activity.ts';
import { soundsAlarm } from '../../alert-rows.ts';
import { openAlerts } from '../../alerts.ts';
import { stale } from '../../live.ts';
import { prefer, preferences } from '../../preferences.ts';
import { signedIn } from '../../session.ts';
import { Button } from '../../ui/button.tsx';

const REPEAT_MS = 4000;
let audio: AudioContext | undefined;
/** Browsers keep a page silent until it has been touched. */
const blocked = signal(false);
/** Nobody can acknowledge the loss of x400d, so that is silenced in this browser alone. */
const lossSilenced = signal(false);

const ringing = computed(() => {
  if (!preferences.value.sound) return false;
  if (!signedIn.value) return endedUnnoticed.value;
  if (stale.value) return !lossSilenced.value;
  return openAlerts.value.some(soundsAlarm);
});

function ring(): void {
  blocked.value = !navigator.userActivation.hasBeenActive && audio?.state !== 'running';
  const context = (audio ??= new AudioContext());
  void context.resume().then(() => (blocked.value = false));
  if (blocked.peek()) return;
  [880, 660].forEach((frequency, i) => {
    const start = context.currentTime + i * 0.25;
    const tone = new OscillatorNode(context, { frequency });
    const volume = new GainNode(context);
    volume.gain.setValueAtTime(0.3, start).exponentialRampToValueAtTime(0.001, start + 0.6);
    tone.connect(volume).connect(context.destination);
    tone.start(start);
    tone.stop(start + 0.6);
  });
}

effect(() => {
  if (!stale.value) lossSilenced.value = false;
});

effect(() => {
  if (!ringing.value) return;
  ring();
  const timer = setInterval(ring, REPEAT_MS);
  return () => clearInterval(timer);
});

export function SoundButton() {
  const { sound } = preferences.value;
  if (ringing.value && blocked.value)
    return (
      <Button kind="primary" onClick={ring}>
        Allow sound
      </Button>
    );
  if (ringing.value && stale.value)
    return <Button onClick={() => (lossSilenced.value = true)}>Silence</Button>;
  function toggle() {
    prefer({ sound: !sound });
    if (!sound && !ringing.value) ring();
  }
  return (
    <Button
      kind="quiet"
      title="Play a sound for critical alerts and urgent warnings until they are acknowledged"
      onClick={toggle}
    >
      Sound is {sound ? 'on' : 'off'}
    </Button>
  );
}
