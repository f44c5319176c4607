// SPDX-License-Identifier: Apache-2.0
// The delivery status of a sent message, for each of its recipients.

declare namespace Api {
  /**
   * pending: still at this MTA. relayed: passed to the next MTA, with no report so far. expanded:
   * accepted by a distribution list.
   */
  type DeliveryState = 'pending' | 'relayed' | 'delivered' | 'expanded' | 'failed';

  /** The delivery status for one recipient. */
  interface RecipientStatus {
    /** The recipient's O/R address. Omitted for a token, which uses the position in the list. */
    address?: string;
    /** Delivery by another MTA is known only if the message requested a delivery report. */
    status: DeliveryState;
    /** When this status was reached. */
    'time-ms'?: Instant;
    /** After a failure: the X.411 name of the reason, such as unable-to-transfer. */
    reason?: string;
    /** After a failure: the X.411 name of the diagnostic. */
    diagnostic?: string;
    /** After a failure: an explanation for people. */
    cause?: Cause;
    /** After a failure: set if the evidence shows that nobody has this recipient's copy. */
    'resend-safe'?: true;
    /**
     * With `delivered`: a gateway has passed the message to a system that confirms nothing, so the
     * status can still change to `failed`.
     */
    handover?: true;
  }

  /**
   * The delivery status of a sent message.
   * @example {"recipients": [{"status": "delivered", "time-ms": 1798761600000}]}
   */
  interface DeliveryStatus {
    /** The recipients that the sender specified, in the order to, cc, bcc. */
    recipients: RecipientStatus[];
  }
}
