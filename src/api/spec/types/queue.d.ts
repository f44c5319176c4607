// SPDX-License-Identifier: Apache-2.0
// The types of the API for queued items, the commands about them, and the jobs that carry those
// out. common.d.ts says how these files are used.
declare namespace Api {
  type ItemState = 'ready' | 'held' | 'deferred' | 'sending';

  /** What the queue knows of an item without its envelope. */
  interface ItemPlace {
    id: Id;
    /** The id as a number, which JavaScript rounds. */
    item: Integer;
    /** The connector in whose queue the item is, or "(deferred)" or "(quarantine)". */
    connector: Dn;
    state: ItemState;
    /** Its place in the queue: its priority, unless an operator has changed it. */
    rank: Priority;
    /** The first three recipients. */
    to: string[];
    recipient?: string;
    attempts: Integer;
    /** The earliest time of the next attempt; 0: at any time. */
    'next-ms': Instant;
    /** When it is returned if nothing changes; 0: never. */
    'expires-ms': Instant;
    'waits-for': string;
    /** 0: not known. */
    'until-ms': Instant;
    reason: string;
  }

  interface QueueItem extends ItemPlace {
    /** In words; empty if neither envelope nor content has one. */
    'security-label'?: string;
    kind: string;
    priority: Priority;
    originator: string;
    'arrival-ms': Instant;
    'mts-id': string;
    /** The connector that it came from. */
    source: string;
    /** The same as source. */
    from: string;
    'content-length': Integer;
    recipients: Integer;
    /**
     * With a shared store: node serves the item's queue, and cursor asks for the page that follows
     * the item.
     */
    node?: string;
    cursor?: string;
  }

  interface QueueEntry extends ItemPlace, Envelope {
    /** The peer may have it already, so an order to reroute it needs in-doubt. */
    'in-doubt'?: boolean;
  }

  interface QueuePage {
    items: QueueItem[];
    total: Integer;
    /** Matching items in each state, whatever the parameter state is. */
    counts: { ready: Integer; held: Integer; deferred: Integer; sending: Integer };
    /** The cursor of the next page. */
    next: string | null;
  }

  type OrderAction = 'hold' | 'release' | 'delete' | 'return' | 'reroute' | 'priority';

  /** Items are named by ids, by filter, connector and state, or by the selection of a dry run. */
  interface Order {
    action: OrderAction;
    ids?: Id[];
    /** Empty: all items. */
    filter?: string;
    connector?: Dn;
    state?: ItemState;
    selection?: Id;
    /** Nothing is done unless so many are selected. */
    count?: Integer;
    /** For the event log. */
    comment?: string;
    /** delete: hold the items for so long first. */
    'delay-s'?: Integer;
    /** return: codes of X.411. */
    reason?: Integer;
    diagnostic?: Integer;
    /** release: also before the deferred delivery time. */
    now?: boolean;
    /** reroute: to this connector; absent: by the address spaces. */
    to?: Dn;
    /** reroute: also items that the peer may have already. */
    'in-doubt'?: boolean;
    priority?: Priority;
  }

  interface OrderPreview {
    /** Valid for 5 minutes. */
    selection: Id;
    matched: Integer;
    /** Items that are left out, by reason. */
    skipped: Record<string, Integer>;
    by: { connector: Record<string, Integer>; priority: Record<string, Integer> };
    'oldest-ms': Instant | null;
  }

  interface Job {
    job: Id;
    action: OrderAction;
    user: string;
    state: 'selected' | 'holding' | 'waiting' | 'running' | 'undoing' | 'done' | 'stopped';
    done: Integer;
    of: Integer;
    /** How many items were refused, by reason. */
    refused: Record<string, Integer>;
    /** The end of the delay. */
    'due-ms': Instant | null;
  }

  interface Code {
    code: Integer;
    name: string;
  }

  interface ItemDone {
    id: Id;
    item: Integer;
  }

  interface ItemsDone {
    done: Integer;
    refused: Integer;
  }

  interface Routes {
    'GET /v1/queue': { answer: QueuePage };
    'GET /v1/queue/{id}': { answer: QueueEntry };
    'GET /v1/queue/fields': { answer: FilterField[] };
    'POST /v1/queue/{id}/hold': { answer: ItemDone };
    'POST /v1/queue/{id}/release': { answer: ItemDone };
    'POST /v1/queue/{id}/return': { answer: ItemDone };
    'DELETE /v1/queue/{id}': { answer: ItemDone };
    'POST /v1/queue/hold': { answer: ItemsDone };
    'POST /v1/queue/release': { answer: ItemsDone };
    'POST /v1/queue/return': { answer: ItemsDone };
    'DELETE /v1/queue': { answer: ItemsDone };
    'POST /v1/queue/orders': { body: Order; answer: OrderPreview; accepted: Job };
    'GET /v1/jobs': { answer: Job[] };
    'GET /v1/jobs/{id}': { answer: Job };
    'DELETE /v1/jobs/{id}': { answer: Job };
    'GET /v1/codes': { answer: { reasons: Code[]; diagnostics: Code[] } };
  }
}
