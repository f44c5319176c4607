// SPDX-License-Identifier: Apache-2.0
// The types of the API for submitting messages and probes. common.d.ts says how these files are used.
declare namespace Api {
  interface Submission {
    originator: string;
    /** The recipients. `alternate` receives the message if it cannot be delivered to `address`. */
    recipients: {
      address: string;
      report?: ReportRequest;
      audited?: boolean;
      alternate?: string;
    }[];
    priority?: Priority;
    /** p2, p22, unidentified, external, edi, voice, a number, or an object identifier. */
    'content-type'?: string;
    'content-identifier'?: string;
    'encoded-information-types'?: string[];
    'content-length'?: Integer;
    'deferred-until-ms'?: Instant;
    'latest-delivery-ms'?: Instant;
    /** The security label, in the same format as in Envelope. */
    'security-label-field'?: string;
    'disclose-recipients'?: boolean;
    'conversion-prohibited'?: boolean;
    'conversion-with-loss-prohibited'?: boolean;
    /** Ignored. */
    composed?: boolean;
    /** If true, delivery fails for any recipient that is a distribution list. */
    'expansion-prohibited'?: boolean;
    /**
     * If true, mail for an unknown recipient may be delivered to the domain's default recipient.
     */
    'alternate-recipient-allowed'?: boolean;
    /** If true, the message must not be redirected to a forwarding recipient. */
    'redirection-prohibited'?: boolean;
    'return-content'?: boolean;
  }

  interface MessageSubmission extends Submission {
    /** The encoded content (BER for p2 and p22), in base64. For a text, see POST /v1/mail/send. */
    content: string;
  }

  interface Submitted {
    'mts-id': string;
    /** Present if the content does not match its content type. The message was sent anyway. */
    warnings?: string[];
  }

  interface Routes {
    'POST /v1/messages': { headers: RetryHeaders; body: MessageSubmission; answer: Submitted };
    'POST /v1/probes': { headers: RetryHeaders; body: Submission; answer: Submitted };
  }
}
