// SPDX-License-Identifier: Apache-2.0
// The types of the API for certificates, keys and revocation lists.
// common.d.ts says how these files are used.
declare namespace Api {
  interface CertificateFile {
    /** The first stack or connector that refers to the file. */
    object: Dn;
    attribute:
      | 'certificate'
      | 'client-certificate'
      | 'trust-anchors'
      | 'remote-certificates'
      | 'revocation-lists';
    file: string;
    /** If the file has a problem: whether its previously loaded contents are still in use. */
    'in-use': boolean;
    /** The start of the validity period that ends at ends-ms. */
    'begins-ms'?: Instant;
    /** The expiry time of the loaded contents. */
    'ends-ms'?: Instant;
    problem?: string;
    /* The TLS connectors that have no usable certificate because this certificate is not loaded or
     * has expired. */
    connectors?: Dn[];
  }

  /**
   * A certificate or a revocation list. Revocation lists have no subject. Names are in RFC 2253
   * format.
   */
  interface CertificateContent {
    subject?: string;
    issuer: string;
    /** The names that the certificate is valid for, separated by commas. */
    names?: string;
    'begins-ms'?: Instant;
    'ends-ms'?: Instant;
    /** SHA-256 */
    fingerprint?: string;
    /** The number of certificates that a list revokes. */
    revoked?: Integer;
  }

  /** A certificate or revocation list file used by x400d, a web console or a gateway. */
  interface DescribedFile {
    /**
     * The stack or connector attribute that refers to the file or, for a web console, the setting
     * in x400-admin.conf(5).
     */
    attribute: string;
    file: string;
    /** The private key file, if the key is stored separately. */
    key?: string;
    /** The stacks, connectors or gateway that refer to the file. Empty for a web console's file. */
    'used-by': Dn[];
    /** The first object in used-by. */
    object?: Dn;
    'in-use': boolean;
    /** The start of the validity period that ends at ends-ms. */
    'begins-ms'?: Instant;
    /** The time by which the file must be renewed. */
    'ends-ms'?: Instant;
    /** Why the file's current contents are not in use. */
    problem?: string;
    /** A warning about the loaded contents. */
    remark?: string;
    /** The connectors that have no usable certificate because of this file. */
    connectors?: Dn[];
    /**
     * The loaded certificates or revocation lists. Truncated for a long file, and empty for a
     * gateway.
     */
    contents: CertificateContent[];
    'more-contents'?: Integer;
  }

  interface Certificate extends DescribedFile {
    /**
     * `held-back` means that the file cannot be used, and its previously loaded contents remain in
     * use.
     */
    state: 'unusable' | 'ended' | 'held-back' | 'ends-soon' | 'doubtful' | 'ok';
    /**
     * A description of the problem, worded to follow the name of the file. Absent if the state is
     * ok.
     */
    text?: string;
    /** With a shared store each node lists its own files. */
    node?: string;
  }

  interface Routes {
    'GET /v1/certificates': { answer: Certificate[] };
    'POST /v1/certificates/reload': { answer: Certificate[] };
  }
}
