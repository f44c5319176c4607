/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the AFTN messages and weather bulletins in a station's "out" folder into ATS messages. */
#include "prog/x400drop/outgoing/ats_file.h"

#include "aviation/aftn/text.h"
#include "base/scan.h"
#include "os/clock/clock.h"
#include "prog/x400drop/mailbox/mailbox.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

/* If the file is too long, this loads one octet more than the limit, so that the parser rejects
 * it. */
static int load(struct drop *d, const char *name, struct slice *octets)
{
    int fd = file_open(d->context, path_of("%s/out/%s", d->station->name, name), O_RDONLY);
    int error;
    struct ipm_source file;

    *octets = SLICE_LIT("");
    if (fd < 0)
        return fd;
    arena_reset(&d->context->scratch);
    file = descriptor_source(&fd, (uint64_t)lseek(fd, 0, SEEK_END));
    if (file.len > AFTN_OCTETS)
        file.len = AFTN_OCTETS + 1;
    error = ipm_source_load(&file, AFTN_OCTETS + 1, &d->context->scratch, octets);
    close(fd);
    if (error)
        return drop_fail(d, X4_EIO, "cannot read a file in the out folder");
    return X4_OK;
}

static struct slice trimmed(struct slice octets)
{
    scan_skip(&octets, "\xef\xbb\xbf"); /* Some editors write a byte order mark. */
    return slice_trim(octets, " \r\n\1");
}

/* Removes a heading such as "ZCZC ABC0123 181030", which only has a meaning on a circuit, and the
 * page feed that follows the text of such a message. */
static struct slice without_heading(struct slice octets)
{
    const size_t start = (size_t)(trimmed(octets).p - octets.p);
    struct slice message = slice_trim(slice_from(octets, start), "\r\n");
    const bool has_start_signal = scan_skip(&message, "ZCZC");
    struct slice rest = message;
    struct slice line = slice_take_until(&rest, '\n');
    const struct slice first_word = aftn_take_word(&line);
    struct aftn_id id;

    if (!has_start_signal && !aftn_id_parse(first_word, &id))
        return octets;
    if (aftn_is_priority(first_word) || !rest.len)
        return message;
    return rest;
}

static enum ats_priority priority_of(struct slice octets)
{
    return ats_priority_find(slice_sub(trimmed(without_heading(octets)), 0, strlen("SS")));
}

/* Removes the ending (NNNN or ETX) and surrounding blanks. Returns false if there is no ending. */
static bool strip_ending(struct slice *octets)
{
    struct slice rest = trimmed(*octets);
    const bool ends_with_nnnn = aftn_drop_end(&rest, "\nNNNN");

    if (!ends_with_nnnn && !aftn_drop_end(&rest, "\3"))
        return false;
    if (ends_with_nnnn)
        rest.len++; /* Keep the line feed before NNNN. */
    *octets = rest;
    return true;
}

static bool has_bulletin_name(const char *name)
{
    return name_ends_in(name, ".xml") || name_ends_in(name, ".xml.gz");
}

bool ats_file_is_bulletin(const struct drop *d, const char *name)
{
    return conf_count(&d->station->settings, "bulletin-to") > 0 && has_bulletin_name(name);
}

int ats_file_peek(struct drop *d, struct watched_file *file)
{
    struct slice octets;
    const int error = load(d, file->name, &octets);

    if (error)
        return error;
    file->is_peeked = true;
    if (ats_file_is_bulletin(d, file->name)) {
        /* A bulletin has no end signal to wait for. */
        file->has_end = octets.len > 0;
        file->priority = ATS_GG;
        return X4_OK;
    }
    file->has_end = strip_ending(&octets);
    file->priority = priority_of(octets);
    return X4_OK;
}

static bool is_allowed_character(uint8_t c)
{
    if (c >= ' ' && c <= '~')
        return true;
    return c && strchr("\t\r\n\a\v\2", c);
}

static bool is_valid_text(struct slice text, bool is_distress)
{
    if (text.len == 0)
        return false;
    return is_distress || !scan_has_any(text, "\a\v\2");
}

/* Returns the reason why the file is invalid, or NULL on success. */
static const char *parse(struct context *context, struct slice octets, bool needs_end,
                         struct aftn_message *m)
{
    const bool is_distress = priority_of(octets) == ATS_SS;
    uint8_t *frame;
    int form;

    if (!octets.len || octets.len > AFTN_OCTETS)
        return "the file is empty or larger than 64 KiB";
    if (!strip_ending(&octets) && needs_end)
        return "the file does not end with an NNNN line or ETX, so it may be truncated";
    octets = without_heading(octets);
    if (!is_distress && !scan_all(octets, is_allowed_character))
        return "the file contains a control character or a non-ASCII character";
    frame = arena_alloc(&context->scratch, octets.len + 2);
    if (!frame)
        return "out of memory";
    frame[0] = '\1';
    for (size_t i = 0; i < octets.len; i++)
        frame[i + 1] = is_allowed_character(octets.p[i]) ? octets.p[i] : '?';
    frame[octets.len + 1] = '\3';
    form = aftn_read(slice_make(frame, octets.len + 2), &context->scratch, m);
    if (m->has_heading || !m->addressee_count)
        return "the file must begin with a priority and 1 to 512 addressees, such as FF BAAAZPZX";
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (!aftn_is_address(m->addressees[i]))
            return "an addressee is not eight capital letters, or the origin is missing";
    }
    if (form == AFTN_BAD_ORIGIN)
        return "filing time and originator must follow the addressees, such as 181030 AAAAZPZX";
    if (form != AFTN_WHOLE || !is_valid_text(m->text, is_distress) ||
        slice_find(octets, SLICE_LIT("\nNNNN")))
        return "the text is empty, is cancelled, or contains the start or end signal of another "
               "message";
    return NULL;
}

/* Returns the number of the first line in which a gateway may replace a character, or 0. */
static int first_lossy_line(struct slice octets)
{
    const struct aftn_text_rules rules = {.full_ia5 = false};
    size_t heading_len;
    int line = 1;

    strip_ending(&octets);
    heading_len = (size_t)(without_heading(octets).p - octets.p);
    for (size_t i = 0; i < heading_len; i++)
        line += octets.p[i] == '\n';
    octets = slice_from(octets, heading_len);
    for (; octets.len; line++) {
        const struct slice text = slice_trim(slice_take_until(&octets, '\n'), "\r\a\v\2");

        if (aftn_text_losses(text, &rules) & (AFTN_LOSS_SIGN | AFTN_LOSS_LETTER))
            return line;
    }
    return 0;
}

static int add_addressee(struct drop *d, const char *aftn_address, json_t *submission)
{
    json_t *address;
    const int error = local_map_aftn_address(d->client, aftn_address, &address);
    json_t *row = address ? json_pack("{s:s, s:o}", "state", "waiting", "address", address)
                          : json_pack("{s:s, s:s}", "state", "not-delivered", "reason",
                                      "this AFTN address has no mapping in the address tables");

    if (json_object_set_new(json_object_get(submission, "addressees"), aftn_address, row))
        return drop_fail(d, X4_ENOMEM, "out of memory");
    return error;
}

/* The filing time is recorded, because a retry must produce the same content. */
static int record_bulletin(struct drop *d, json_t *submission)
{
    const struct conf_object *settings = &d->station->settings;
    json_t *own = json_object_get(submission, "own");
    const int64_t now_ms = clock_wall_ms();
    char filing_time[AFTN_TIME + 1];
    int error = X4_OK;

    if (x4_json_int(submission, "size") == 0) {
        json_object_set_new(own, "refusal", json_string("the file is empty"));
        return X4_OK;
    }
    aftn_filing_time(now_ms, filing_time);
    json_object_set_new(own, "filed-ms", json_integer(now_ms));
    json_object_set_new(submission, "bulletin", json_true());
    json_object_set_new(submission, "ats",
                        json_pack("{s:s, s:s, s:s}", "priority", "GG", "filing-time", filing_time,
                                  "originator", d->station_address));
    for (size_t i = 0; !error && i < conf_count(settings, "bulletin-to"); i++)
        error = add_addressee(d, conf_item(settings, "bulletin-to", i), submission);
    return error;
}

static int record_text(struct drop *d, const char *name, json_t *submission)
{
    struct aftn_message m = {.addressee_count = 0};
    struct slice octets;
    int error = load(d, name, &octets);
    const char *refusal = parse(d->context, octets, conf_enum(&d->station->settings, "check"), &m);

    if (refusal && !priority_of(octets) && has_bulletin_name(name))
        refusal = "to send XML files as bulletins, set bulletin-to for this partner";
    if (!refusal && !slice_eq(m.originator, slice_str(d->station_address)))
        refusal =
            arena_printf(&d->context->scratch, "the originator must be %s", d->station_address);
    for (size_t i = 0; !error && !refusal && i < m.addressee_count; i++)
        error = add_addressee(d, path_of("%.*s", SLICE_ARG(m.addressees[i])).text, submission);
    json_object_set_new(json_object_get(submission, "own"), "refusal", json_string(refusal));
    json_object_set_new(submission, "ats",
                        json_pack("{s:s%, s:s%, s:s%}", "priority", m.priority.p, m.priority.len,
                                  "filing-time", m.filing_time.p, m.filing_time.len, "originator",
                                  m.originator.p, m.originator.len));
    if (priority_of(octets) == ATS_SS)
        json_object_set_new(submission, "distress", json_true());
    if (first_lossy_line(octets))
        json_object_set_new(submission, "unfit-line", json_integer(first_lossy_line(octets)));
    return error;
}

int ats_file_record(struct drop *d, const char *name, json_t *submission)
{
    json_object_del(submission, "to");
    json_object_del(submission, "subject");
    json_object_set_new(submission, "addressees", json_object());
    if (ats_file_is_bulletin(d, name))
        return record_bulletin(d, submission);
    return record_text(d, name, submission);
}

static int refuse(struct ua_form *form, const char *reason)
{
    snprintf(form->why, sizeof(form->why), "%s", reason);
    return X4_EINVAL;
}

static int compose_bulletin(const json_t *submission, const struct ipm_source *file,
                            struct ua_form *form)
{
    *form->parts = (struct ipm_new_part){IPM_PART_FILE, .name = x4_json_text(submission, "file"),
                                         .source = file};
    form->message.part_count = 1;
    form->now_ms = x4_json_int(json_object_get(submission, "own"), "filed-ms");
    if (json_object_update_new(form->json, json_pack("{s:s, s:b}", "ats", "GG", "extended", true)))
        return X4_ENOMEM;
    return ua_form_prepare(form) ? X4_OK : X4_EINVAL;
}

static int compose_text(struct context *context, const struct ipm_source *file,
                        struct ua_form *form)
{
    struct aftn_message m = {.addressee_count = 0};
    struct slice octets;
    const char *refusal;
    json_t *ats_fields;

    if (ipm_source_load(file, AFTN_OCTETS, &context->scratch, &octets))
        return X4_EIO;
    refusal = parse(context, octets, false, &m);
    if (refusal)
        return refuse(form, refusal);
    /* This must stay the same in all releases, because a retry needs the same envelope. */
    json_object_set_new(json_object_get(form->json, "envelope"), "conversion-with-loss-prohibited",
                        json_false());
    *form->parts =
        (struct ipm_new_part){IPM_PART_TEXT, m.text, .is_data = scan_has_any(m.text, "\r")};
    form->message.part_count = 1;
    ats_fields = json_pack("{s:s%, s:s*}", "ats", m.priority.p, m.priority.len, "optional-data",
                           arena_str(&context->scratch, m.optional_data));
    if (json_object_update_new(form->json, ats_fields) || !ua_form_prepare(form))
        return X4_EINVAL;
    memcpy(form->ats.filing_time, m.filing_time.p, ATS_TIME);
    return X4_OK;
}

int ats_file_compose(struct context *context, const json_t *submission,
                     const struct ipm_source *file, struct ua_form *form)
{
    const char *refusal = x4_json_text(json_object_get(submission, "own"), "refusal");
    json_t *to = json_object_get(form->json, "to");
    const char *aftn_address;
    json_t *row;

    if (refusal)
        return refuse(form, refusal);
    json_object_foreach(json_object_get(submission, "addressees"), aftn_address, row)
        json_array_append(to, json_object_get(row, "address"));
    if (json_array_size(to) == 0)
        return refuse(form, "all addressees are unknown");
    json_object_del(form->json, "priority");
    if (x4_json_flag(submission, "bulletin"))
        return compose_bulletin(submission, file, form);
    return compose_text(context, file, form);
}
