/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the fingerprint of a content on first use (fingerprint.h), so that mail which passes no
 * list or redirection does not pay for decoding its heading. */
#include "mta/loops/fingerprint.h"

#include "ipm/open/body_sample.h"
#include "ipm/open/open.h"
#include "mts/content_type.h"

#include <string.h>

/* Returns the party key of the author, or NULL if the heading has no address for the author. */
static const char *author_of(struct mta_work *root, const struct ipm_heading *heading)
{
    const struct or_name *name = heading->this_ipm.user;

    if (heading->originator && heading->originator->formal_name)
        name = heading->originator->formal_name;
    if (!name || or_address_absent(&name->address))
        return NULL;
    return mta_work_party(root, name).key;
}

static enum mta_authorship authorship_of(struct mta_work *root, const char *author)
{
    const char *originator = mta_work_party(root, &mta_work_envelope(root)->originator).key;

    if (!author || !originator)
        return MTA_AUTHOR_UNKNOWN;
    return strcmp(author, originator) == 0 ? MTA_AUTHOR_IS_ORIGINATOR : MTA_AUTHOR_IS_ANOTHER;
}

/* A deferred or held message is read from the store. Until then the result is empty, and the
 * decision will be repeated. */
static struct slice beginning_of(struct mta_work *root)
{
    struct mta_lookups *lookups = mta_work_lookups(root);
    struct slice stored;

    if (!root->replaced)
        return root->content_beginning;
    stored = slice_sub(mta_lookup_content_beginning(lookups), 0, MTA_CONTENT_BEGINNING);
    if (mta_lookup_check_content(lookups, root->object_id, root->content_len))
        return SLICE_NONE;
    return stored;
}

static struct slice digest_of(struct mta_work *root, const struct slice *parts, size_t count)
{
    uint8_t *digest = mta_work_array(root, MTA_DIGEST, 1);

    if (!digest || mta_digest_of(parts, count, digest)) {
        root->error = X4_ENOMEM;
        return SLICE_NONE;
    }
    return slice_make(digest, MTA_DIGEST);
}

static void fill_from_heading(struct mta_work *root, const struct ipm_opened *message,
                              struct slice beginning, struct mta_fingerprint *out)
{
    uint8_t sample[IPM_BODY_SAMPLE_MAX];
    const struct slice identifier = message->heading->this_ipm.user_relative_identifier;
    const char *author = author_of(root, message->heading);
    const size_t sampled = ipm_body_sample(beginning, sample);
    /* Two contents may differ only after the sample. A neighbour's encoder normally reproduces its
     * own output, so the checksum of a looping content changes only in the first round. */
    const bool is_partial = sampled == sizeof(sample) || beginning.len < root->content_len;
    const struct slice parts[] = {identifier, slice_str(author), slice_str(message->subject),
                                  is_partial ? root->next_history.checksum
                                             : slice_make(sample, sampled)};

    out->content = digest_of(root, parts, sizeof(parts) / sizeof(parts[0]));
    out->message = author ? digest_of(root, parts, 2) : out->content;
    out->names_itself = true;
    out->authorship = authorship_of(root, author);
}

static void fill(struct mta_work *root, struct mta_fingerprint *out)
{
    const int64_t type = mts_content_type_number(&mta_work_envelope(root)->content_type);
    struct ipm_opened message;
    struct slice beginning;
    struct arena scratch;

    out->message = out->content = root->next_history.checksum;
    if (type != MTS_CONTENT_P2 && type != MTS_CONTENT_P22 && type != MTS_CONTENT_EDI)
        return;
    beginning = beginning_of(root);
    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    if (ipm_open_beginning(beginning, &scratch, &message) == X4_OK && message.heading)
        fill_from_heading(root, &message, beginning, out);
    arena_free(&scratch);
}

const struct mta_fingerprint *mta_fingerprint_of(struct mta_work *w)
{
    static const struct mta_fingerprint none = {.authorship = MTA_AUTHOR_UNKNOWN};
    struct mta_work *root = w->root;
    struct mta_fingerprint *made;

    if (root->routing.fingerprint)
        return root->routing.fingerprint;
    made = mta_work_array(root, 1, sizeof(*made));
    if (!made)
        return &none;
    fill(root, made);
    root->routing.fingerprint = made;
    return made;
}
