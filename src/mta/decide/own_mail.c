/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes a local sender's message when a partner's list or forwarding sends it back.
 *
 * The best evidence is a mark with the sender and the content's fingerprint. It also matches if the
 * partner has re-encoded the content, or has submitted it under a new MTS identifier.
 *
 * A conversion changes the fingerprint. The evidence is then the tracking record of the message's
 * first arrival. MTS identifiers are easy to guess, and spoofed mail is tracked too, so the record
 * must show the same sender, a source that may use this sender, and the same identifier in the
 * heading.
 *
 * Such a message counts as altered only if a second mark shows that its content had been marked.
 * Mail that an earlier release has sent, for example, has a record but no marks.
 *
 * Marks and record are stored in the transaction that queues the message, so every node can read
 * them before the message has left. */
#include "base/json.h"
#include "conf/directory/former_names.h"
#include "ipm/open/open.h"
#include "mta/decide/decide.h"
#include "mta/loops/fingerprint.h"
#include "mta/retain/track.h"
#include "mta/routing/former_holder.h"
#include "mta/routing/name_owner.h"

static const uint8_t *content_mark(struct mta_work *w, const struct conf_object *sender,
                                   uint8_t key[MTA_DIGEST])
{
    const struct slice parts[] = {SLICE_LIT("written by"), slice_str(sender->dn),
                                  mta_fingerprint_of(w)->content};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), key))
        w->error = X4_ENOMEM;
    return key;
}

static const uint8_t *identifier_mark(struct mta_work *w, uint8_t key[MTA_DIGEST])
{
    const struct slice parts[] = {SLICE_LIT("content is marked"), slice_str(w->mts_id)};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), key))
        w->error = X4_ENOMEM;
    return key;
}

/* The marks last as long as the tracking record, so that a forger gains nothing by waiting. */
void mta_own_mail_note_exit(struct mta_work *w)
{
    const struct mta_settings *s = w->mta->settings;
    const int64_t until_ms =
        mta_wall(w->mta) + (s->track_ms > s->duplicate_ms ? s->track_ms : s->duplicate_ms);
    const struct conf_object *sender;
    uint8_t key[MTA_DIGEST] = {0};

    if (w->kind != STORE_MESSAGE || (w->next_history.borrowed & MTA_BORROWED_ORIGINATOR))
        return;
    sender = mta_local_sender(w, &mta_work_envelope(w)->originator);
    if (!sender)
        return;
    mta_lookups_use(mta_work_lookups(w), content_mark(w, sender, key), MTA_DIGEST_PUT, until_ms);
    mta_lookups_use(mta_work_lookups(w), identifier_mark(w, key), MTA_DIGEST_PUT, until_ms);
}

static bool has_same_originator(struct mta_work *w, const json_t *arrival, struct arena *scratch)
{
    const struct slice text = slice_str(x4_json_text_or(arrival, "originator", ""));
    struct or_name name = {.directory_name = SLICE_NONE};
    const int error = or_address_parse(text, scratch, &name.address, NULL);

    if (error == X4_ENOMEM)
        w->error = error;
    return !error &&
           mta_local_sender(w, &name) == mta_local_sender(w, &mta_work_envelope(w)->originator);
}

static bool has_permitted_source(struct mta_work *w, const json_t *arrival)
{
    const struct directory *directory = mta_directory(w->mta);
    const char *dn = x4_json_text(arrival, "from");
    const struct conf_object *connector;

    if (!dn)
        return true; /* It was submitted here. */
    connector = directory_find(directory, dn);
    if (!connector)
        connector = directory_successor(directory, dn);
    if (!connector)
        return false;
    return !mta_name_owner(w, connector, &mta_work_envelope(w)->originator) ||
           mta_is_own_gateway(w, connector);
}

/* Returns the local part of this-IPM, which no conversion changes, or an absent slice. */
static struct slice identifier_in(struct mta_work *w, struct slice excerpt, struct arena *scratch)
{
    struct ipm_opened opened;
    const int error = ipm_open_beginning(excerpt, scratch, &opened);

    if (error == X4_ENOMEM)
        w->error = error;
    if (error || !opened.heading)
        return SLICE_NONE;
    return opened.heading->this_ipm.user_relative_identifier;
}

/* Returns true if we convert the mail that we send to the peer, which then cannot send the original
 * content back. */
static bool source_converts(struct mta_work *w)
{
    struct mta_next_hop source;

    if (!mta_describe_next_hop(w->mta, mta_current_source(w), &source))
        return false;
    if (source.to_1984 || source.capabilities.downgrade == MTA_DOWNGRADE_ALWAYS)
        return true;
    return source.capabilities.refused_forms || source.capabilities.refused_sets;
}

/* The record has no heading if the content has none, or if track-subjects is off. */
static bool has_same_content(struct mta_work *w, struct slice record, const json_t *arrival,
                             struct slice beginning, struct arena *scratch)
{
    uint8_t then[IPM_EXCERPT_MAX], now[IPM_EXCERPT_MAX];
    const struct slice sent =
        identifier_in(w, slice_make(then, mta_track_excerpt(record, then)), scratch);

    if (!x4_json_text_is(arrival, "kind", mta_kind_name(w->kind)))
        return false;
    if (sent.len == 0)
        return (uint64_t)x4_json_int(arrival, "content-length") == w->content_len ||
               source_converts(w);
    return slice_eq(sent, identifier_in(w, slice_make(now, ipm_excerpt(beginning, now)), scratch));
}

static bool is_tracked_as_own(struct mta_work *w, struct slice beginning)
{
    const struct slice record = mta_lookup_arrival(mta_work_lookups(w), slice_str(w->mts_id));
    struct arena scratch;
    json_t *arrival;
    bool is_own;

    if (record.len == 0)
        return false;
    arrival = x4_json_parse(record);
    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    is_own = has_same_originator(w, arrival, &scratch) && has_permitted_source(w, arrival) &&
             has_same_content(w, record, arrival, beginning, &scratch);
    arena_free(&scratch);
    json_decref(arrival);
    return is_own;
}

enum mta_origin mta_own_mail_recognize(struct mta_work *w, struct slice beginning)
{
    const struct conf_object *sender = mta_local_sender(w, &mta_work_envelope(w)->originator);
    uint8_t key[MTA_DIGEST] = {0};

    if (w->kind == STORE_MESSAGE &&
        mta_lookup_mark(mta_work_lookups(w), content_mark(w, sender, key)))
        return MTA_FROM_HERE;
    if (!is_tracked_as_own(w, beginning))
        return MTA_NOT_FROM_HERE;
    if (w->kind == STORE_PROBE || source_converts(w))
        return MTA_FROM_HERE;
    if (mta_lookup_mark(mta_work_lookups(w), identifier_mark(w, key)))
        return MTA_FROM_HERE_BUT_ALTERED;
    return MTA_FROM_HERE;
}
