// SPDX-License-Identifier: Apache-2.0
// The HTTP headers that routes accept and return, and the routes that have headers but no JSON.
declare namespace Api {
  interface RetryHeaders {
    /**
     * A unique text of up to 128 bytes that makes it safe to repeat the request for 24 hours. A
     * repetition gets the original response with the header Idempotent-Replayed, or 409 if its body
     * is different.
     * @example "order-4711"
     */
    'Idempotency-Key'?: string;
  }

  interface Preconditions {
    /**
     * Makes the change only if the object in the path still has this ETag, and otherwise returns
     * 412. If the path has no object, the ETag is the configuration's revision in quotes.
     * @example "\"17\""
     */
    'If-Match'?: string;
    /**
     * With the value *, makes the change only if the object in the path does not exist.
     * @example "*"
     */
    'If-None-Match'?: string;
  }

  interface VersionHeaders {
    /** The revision in which the object was last changed, for If-Match. */
    ETag: string;
  }

  interface RangeHeaders {
    /**
     * A single range of bytes.
     * @example "bytes=0-1023"
     */
    Range?: string;
  }

  interface StreamHeaders {
    /** Continues the stream after the event with this id. */
    'Last-Event-ID'?: string;
  }

  interface Routes {
    'GET /v1/mailboxes{dn}/{id}/content': { headers: RangeHeaders };
    'GET /v1/remains/{id}/content': { headers: RangeHeaders };
    'GET /v1/archive/{id}': { headers: RangeHeaders };
    'GET /v1/archive/{id}/content': { headers: RangeHeaders };
    'GET /v1/queue/{id}/content': { headers: RangeHeaders };
    'GET /v1/queue/{id}/envelope': { headers: RangeHeaders };
    'GET /v1/events/stream': { headers: StreamHeaders };
  }
}
