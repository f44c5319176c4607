// SPDX-License-Identifier: Apache-2.0
// Notifies event lists of changed acknowledgements. It is separate, so that Overview need not load the search.
import { signal } from '@preact/signals';
import { eventListeners } from '../../live.ts';

const NOTE_EVENTS = ['ACKNOWLEDGED', 'ALERT_SILENCED', 'ALERT_TAKEN'];

/** Changes when anybody has acknowledged or taken events. */
export const notesChanged = signal(0);
eventListeners.add((event) => NOTE_EVENTS.includes(event.name) && notesChanged.value++);
