// SPDX-License-Identifier: Apache-2.0
// The types of the API for the configuration: its schema, objects, changes and revisions.
// common.d.ts says how these files are used.
declare namespace Api {
  /* When a new value takes effect: immediately (live), with the next association (next), when the
   * listener is reopened (reopen), or after a restart. */
  type Reload = 'live' | 'next' | 'reopen' | 'restart';

  interface AddressSpace {
    space: string;
    cost?: Integer;
    /** The recipient. Used instead of `cost` in default-recipients. */
    to?: string;
  }

  interface DomainIdentifier {
    country: string;
    admd?: string;
    prmd?: string;
  }

  /** Passwords are returned as "***". Writing "***" leaves a password unchanged. */
  type AttributeValue = boolean | Integer | string | string[] | AddressSpace[] | DomainIdentifier;
  /* The attributes of an object, by name. Setting an attribute to null restores its default. In a
   * PATCH, append "+" to the name of a list attribute to add values, or "-" to remove values. */
  type Attributes = Record<string, AttributeValue | null>;

  /**
   * A JSON Schema with extensions for building forms. The "class" attribute has only type and enum.
   */
  interface AttributeSchema {
    type: string;
    description?: string;
    default?: AttributeValue;
    enum?: string[];
    format?: 'password';
    minimum?: Integer;
    maximum?: Integer;
    minLength?: Integer;
    maxLength?: Integer;
    minItems?: Integer;
    maxItems?: Integer;
    items?: AttributeSchema;
    properties?: Record<string, AttributeSchema>;
    required?: string[];
    /** The type name used in x400-site(5), such as "list of hosts". */
    'x-type'?: string;
    'x-unit'?: string;
    'x-reload'?: Reload;
    /* True if an object that does not set the attribute inherits it from the site's
     * mta-defaults. */
    'x-inherited'?: boolean;
    'x-page'?: string;
    /** A heading within the page. */
    'x-group'?: string;
    'x-order'?: Integer;
    'x-label'?: string;
    /** An example of a value or, for a list, of one item. */
    'x-example'?: string;
    /** The class of the object that the attribute refers to. */
    'x-refers'?: string;
    /** True if each value must be unique across all objects. */
    'x-unique'?: boolean;
    'x-max-octets'?: Integer;
    /** The keywords that a schedule accepts instead of times. */
    'x-words'?: string[];
  }

  interface ClassSchema {
    type: 'object';
    description: string;
    /** The DN pattern for objects of this class. An asterisk stands for any value. */
    'x-name': string;
    properties: Record<string, AttributeSchema>;
    additionalProperties: false;
    required?: string[];
  }

  interface EffectiveValue {
    value: AttributeValue;
    /** The DN of the object that sets the value, or "built-in". */
    from: string;
    /** The value that would apply if the object did not set the attribute. */
    otherwise?: EffectiveValue;
  }

  interface DirectoryObject {
    dn: Dn;
    /** The revision that last changed the object. The ETag is this number in quotes. */
    revision: Integer;
    /**
     * The object's "class" and explicitly set attributes. Includes "defaults" if effective values
     * were requested.
     */
    object: Record<string, unknown>;
    effective?: Record<string, EffectiveValue>;
  }

  /** The body of a 412 response. */
  interface ChangedMeanwhile {
    error: 'changed';
    message: string;
    where: string;
    /**
     * The current object. Null if it does not exist, or if the precondition applied to the whole
     * directory.
     */
    present: DirectoryObject | null;
  }

  /** An element of the "errors" array in a 422 response. */
  interface ConfigurationError {
    line?: Integer;
    column?: Integer;
    object: string;
    attribute: string;
    message: string;
    /**
     * The position in a CSV file, such as "row 4, column C (deputy)". `line` is then the row
     * number.
     */
    place?: string;
  }

  interface DirectoryNode {
    dn: Dn;
    name: string;
    /** The object class, or null for a container such as cn=Recipients. */
    class: string | null;
    'has-children': boolean;
    'display-name'?: string;
    /**
     * The primary O/R address of a mailbox, or the Internet address or domain of a gateway, alias
     * or mapping.
     */
    address?: string;
  }

  interface AttributeChange {
    from: AttributeValue | null;
    to: AttributeValue | null;
    /** The default value that applies when `from` or `to` is null for a changed object. */
    default?: AttributeValue;
    reload: Reload;
  }

  interface ObjectChange {
    change: 'added' | 'changed' | 'removed';
    object: Dn;
    class: string;
    attributes: Record<string, AttributeChange>;
    /**
     * A rename is listed as a removal, with the new DN in renamed-to, and an addition, with the old
     * DN in renamed-from.
     */
    'renamed-to'?: Dn;
    'renamed-from'?: Dn;
  }

  /** The result of importing a CSV file. */
  interface SheetReport {
    site: Dn;
    rows: Integer;
    /** A summary such as "200 mailboxes added; 1 list changed". */
    summary: string;
    /** The total number of changes. The list of changes in the response may be truncated. */
    changes: Integer;
    /** Messages about the columns, addresses and rows that were ignored. */
    'not-taken': string[];
    /** Messages about generated addresses, and about changes required on the mail server. */
    remarks: string[];
    /**
     * Present if the character encoding had to be guessed. Includes sample words for checking the
     * guess.
     */
    assumed?: string;
    /** Only with the source parameter: the name and the reason for each skipped row. */
    'left-out'?: string[];
    /**
     * Only with the source parameter: the object and the warning for each change that requires
     * confirmation.
     */
    withheld?: string[];
    /** The number of entries with a new key that are linked to their existing objects, if any. */
    relinked?: Integer;
  }

  interface SourceRun {
    /** Another source existed first, so the id of this source's alert includes its name. */
    additional?: boolean;
    'time-ms': Instant;
    /** An alert is raised if no synchronisation has succeeded by this time. */
    'due-ms': Instant;
    /** The number of rows skipped in the last successful run. */
    'left-out': Integer;
    /**
     * The number of changes that required confirmation in the last run that could read the
     * directory.
     */
    withheld?: Integer;
    /** Why the first change was withheld or, if none was, why the first row was skipped. */
    detail?: string;
    failure?: string;
  }

  /** @example {"object": "/o=Acme/ou=London/cn=Recipients/cn=Ann Smith", "name": "Ann Jones"} */
  interface Renaming {
    object: Dn;
    name: string;
    /**
     * If true, the primary address of the mailbox or list is derived from `name`, which may be its
     * current name.
     */
    'new-address'?: boolean;
  }

  interface ChangeResult {
    /** Present for an import. */
    sheet?: SheetReport;
    changes: ObjectChange[];
    /** The texts of the impact warnings, followed by any other notes. */
    warnings: string[];
    /** Those `warnings` that concern the entries of removed mailboxes. Absent if there are none. */
    'left-behind'?: string[];
    /** The impact warnings. Absent if there are none. */
    harms?: Harm[];
    /** The routing changes. Absent if routing is unaffected. */
    routing?: RoutingDiff;
    /** What the added or changed mail rules do, for up to 100 rules. */
    'rule-previews'?: RulePreview[];
    /**
     * True if the change was not applied because of if-no-impact or if-revision. The other fields
     * are the same as for a dry run.
     */
    withheld?: boolean;
    /**
     * The current revision. After a dry run, pass this value in the If-Match header of the apply or
     * revert request.
     */
    revision: Integer;
    /** Present for a dry run that affects routing while messages are queued. */
    queued?: ChangedRoutes;
    /**
     * The values that a revert left unchanged: passwords, and anything modified by a later
     * revision.
     */
    'not-reverted'?: { object: Dn; attribute: string | null; why: string }[];
  }

  interface Revision {
    revision: Integer;
    'time-ms': Instant;
    user: string;
    comment: string | null;
    /** The revision that this revision rolled back. */
    reverts: Integer | null;
    /** True if the revision was created by applying a configuration file. Absent if not recorded. */
    'by-file'?: boolean;
    added: Integer;
    changed: Integer;
    removed: Integer;
    summary: string;
    /* False if the revision's list of changes is not stored, because it was too large or was
     * discarded to make space for newer revisions. */
    kept: boolean;
    /* In a list of revisions, this contains only the first three changes, or the change to the
     * requested object. */
    changes: ObjectChange[];
  }

  /** @example {"class": "mailbox", "name": "Ann Smith", "attributes": {"quota": 5000}} */
  interface NewObject {
    class: string;
    /* A name such as "Ann Smith", or a DN. The organisation and site in a DN are created if they do
     * not exist. The name of an alias is its Internet address, and its or-address may be the name
     * of a recipient. */
    name: string;
    /**
     * The name or DN of the site. Defaults to the only site, or the only site that has a server.
     */
    site?: string;
    /** These attributes override any values derived from `name` and `sheet`. */
    attributes?: Attributes;
    /** For a connector: the connection details returned by GET /v1/partner on the partner's MTA. */
    sheet?: string;
    /* For a gateway: the attributes of its connector, "to NAME". If present, the request also
     * creates that connector, a mapping from the gateway's domain to the site's addresses, and the
     * gateway's or-address and postmaster. */
    connector?: Attributes;
  }

  interface PartnerSheet {
    /**
     * The connection details, as text that both people and the partner's x400d can read. Never
     * contains a password.
     */
    sheet: string;
    'has-password': boolean;
    /** The password that this MTA sends. Returned only with the secrets parameter. */
    password?: string;
    /**
     * Anything that the operator should check before sending the connection details to the partner.
     */
    remark?: string;
  }

  interface Routes {
    'GET /v1/schema': { answer: Record<string, ClassSchema> };
    'GET /v1/directory': {
      answer: { items: DirectoryNode[]; next: string | null; total: Integer };
    };
    'GET /v1/objects': { answer: { objects: Record<string, Record<string, unknown>> } };
    'GET /v1/objects{dn}': { answer: DirectoryObject; 'answer-headers': VersionHeaders };
    'PUT /v1/objects{dn}': { headers: Preconditions; body: Attributes; answer: ChangeResult };
    'PATCH /v1/objects{dn}': { headers: Preconditions; body: Attributes; answer: ChangeResult };
    'DELETE /v1/objects{dn}': { headers: Preconditions; answer: ChangeResult };
    'POST /v1/objects': { headers: Preconditions; body: NewObject; answer: ChangeResult };
    'POST /v1/rename': { headers: Preconditions; body: Renaming; answer: ChangeResult };
    'GET /v1/partner': { answer: PartnerSheet };
    'POST /v1/apply': { headers: Preconditions; body: string; answer: ChangeResult };
    'POST /v1/sheet': { headers: Preconditions; body: string; answer: ChangeResult };
    'GET /v1/sources': { answer: Record<string, SourceRun> };
    'POST /v1/sources': { answer: Record<string, SourceRun> };
    'GET /v1/revisions': {
      answer: { items: Revision[]; notice?: ExpiryNotice; next: string | null };
    };
    'GET /v1/revisions/{id}': { answer: Revision };
    'GET /v1/revisions/compare': {
      answer: {
        changes: ObjectChange[];
        /**
         * False if only the first 2,000 objects are listed, or if none are listed because a
         * revision's changes are not stored.
         */
        complete: boolean;
      };
    };
    'POST /v1/revisions/{id}/revert': { headers: Preconditions; answer: ChangeResult };
  }
}
