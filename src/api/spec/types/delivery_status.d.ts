// SPDX-License-Identifier: Apache-2.0
// The delivery status of a sent message, for each of its recipients.

declare namespace Api {
  /**
   * pending: a copy is still at this MTA. sent: the next MTA has it, with no report so far.
   * member-failed: a list member or one of several recipients has failed, but others have the
   * message or may have it. not-delivered: every copy has failed.
   */
  type DeliveryState = 'pending' | 'sent' | 'delivered' | 'member-failed' | 'not-delivered';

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
     * status can still change to `not-delivered`.
     */
    handover?: true;
  }

  /**
   * The delivery status of a sent message.
   * @example {"status": "delivered", "recipients": [{"status": "delivered", "time-ms": 1798761600000}]}
   */
  interface DeliveryStatus {
    /** The status of all recipients together. */
    status: DeliveryState;
    /** The recipients that the sender specified, in the order to, cc, bcc. */
    recipients: RecipientStatus[];
  }
}
