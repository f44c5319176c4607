/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes messages of the AFTN, the aeronautical teleprinter network (ICAO Annex 10 Volume
 * II, whose clauses are cited as A4.4.15). This module does no I/O and is independent of X.400.
 *
 * Read this file first. framer.h finds messages in a stream, text.h adapts a text for transmission,
 * service.h reads and writes service messages, and procedure.h implements the channel procedures:
 * sequence numbers, acknowledgements, channel checks and repetitions. */
#pragma once

#include "base/arena.h"
#include "base/error.h"

enum {
    AFTN_LINE = 69,       /* characters in a line */
    AFTN_TEXT = 1800,     /* characters in a text, unless more are agreed */
    AFTN_MESSAGE = 2100,  /* characters in a whole message, unless more are agreed */
    AFTN_INDICATION = 10, /* characters of a service indication */
    AFTN_ADDRESS = 8,     /* letters of an address */
    AFTN_TIME = 6,        /* digits of a filing time: day, hour and minute in UTC */
    AFTN_ADDRESSEES_IN_LINE = 7,
    AFTN_ADDRESSEES = 21, /* the maximum number of addressees in an outbound message */
    AFTN_ADDRESSEES_READ = 512,
    AFTN_OPTIONAL_DATA = 53,
    AFTN_OPTIONAL_DATA_SS = 48,
    AFTN_OCTETS = 64 * 1024, /* A message with no end signal within this length is incomplete. */
};

enum { AFTN_SOH = 1, AFTN_STX = 2, AFTN_ETX = 3, AFTN_ACK = 6, AFTN_BEL = 7, AFTN_VT = 11 };

/* ITA-2 is the format that is delimited by ZCZC and NNNN. We receive it as IA-5 characters, because
 * a terminal server translates the line's five-bit code. */
enum aftn_format { AFTN_IA5, AFTN_ITA2 };

/* A transmission identification such as BIA0123. It is absent if digits is 0. */
struct aftn_id {
    char circuit[4];
    unsigned number;
    unsigned digits; /* 3 or 4 */
};
enum { AFTN_ID_TEXT = 8 };

/* The struct does not own the memory that its slices point to. */
struct aftn_message {
    struct aftn_id id;
    struct slice priority; /* SS, DD, FF, GG or KK */
    /* After aftn_read(), these are all words of the address lines. Some may be invalid addresses;
     * check them with aftn_is_address(). */
    const struct slice *addressees;
    size_t addressee_count;
    /* as received, including the priority; ignored by aftn_write() */
    struct slice first_address_line;
    struct slice filing_time, originator;
    struct slice optional_data; /* empty if there is none */
    /* the unmodified text, without the line end before the end signal */
    struct slice text;
    /* Output only: it is written after the transmission identification. */
    struct slice service_indication;

    /* The remaining members are only set by aftn_read(). */
    struct slice heading_time; /* day, hour and minute, if the service indication is a time */
    /* everything between the heading and the ending, even if malformed */
    struct slice body;
    size_t replaced;  /* the number of invalid octets that were replaced by "?" */
    bool has_heading; /* The message has a heading line, which may be malformed. */
    bool is_ita2;
    bool ends_abruptly; /* The ETX is not preceded by a line end or VT. */
};

/* The result of aftn_read(). For a malformed message, the fields before the error are filled in. */
enum aftn_form {
    AFTN_WHOLE,
    AFTN_CHECK,     /* a channel check, which has only an identification and a text */
    AFTN_LINE_TEST, /* a test transmission (code QJH) */
    /* link-level acknowledgement: SOH ACK, our message's identification, ETX */
    AFTN_ACKNOWLEDGEMENT,
    AFTN_CANCELLED, /* The sender cancelled the message by ending it with QTA QTA. */
    AFTN_INCOMPLETE,
    AFTN_FALSE_END, /* The text continues after a spurious ETX, up to a proper ending. */
    AFTN_BAD_ADDRESS,
    AFTN_BAD_ORIGIN,
    AFTN_NOISE, /* The frame has neither an identification nor an address. */
    AFTN_FORMS
};

/* Parses one message in either format, ignoring any octets before its start signal. Returns an enum
 * aftn_form or X4_ENOMEM. The fields of *out are allocated in the arena. */
int aftn_read(struct slice octets, struct arena *arena, struct aftn_message *out);

/* For a message with a malformed address or origin and without STX: returns what follows the lines
 * that still look like an address and an origin. */
struct slice aftn_presumed_text(const struct aftn_message *m);
/* Returns true if the text seems to contain a second message. This happens when the line loses the
 * end of one message and the start of the next, but also when a text quotes a message. */
bool aftn_has_second_message(const struct aftn_message *m);
/* Returns a hash of a parsed message without its heading, so that repetitions have the same
 * hash. */
uint64_t aftn_fingerprint(const struct aftn_message *m, enum aftn_form form);
bool aftn_differ_only_in_filing_time(uint64_t fingerprint, uint64_t other);

/* Appends the message, with the priority alarm if its priority is SS. A message without an
 * identification gets no heading line, and one without a priority is written as a channel check.
 * The text must come from aftn_text_fit(). Sets the buffer's error to X4_EINVAL if aftn_read()
 * could not read the message back. */
void aftn_write(const struct aftn_message *m, enum aftn_format format, struct buf *out);
/* Returns the length of the message without its text, assuming the longest possible heading. */
size_t aftn_overhead(const struct aftn_message *m, enum aftn_format format);
void aftn_write_acknowledgement(struct aftn_id id, struct buf *out);
/* Appends a test transmission (code QJH), which has no sequence number. */
void aftn_write_line_test(struct slice originator, enum aftn_format format, struct buf *out);

/* Returns the format's line end. ITA-2 has a second CR to give the carriage time to return. */
const char *aftn_alignment(enum aftn_format format);

bool aftn_is_address(struct slice word);
bool aftn_is_priority(struct slice word);
bool aftn_is_filing_time(struct slice word);
bool aftn_is_distress(const struct aftn_message *m);
/* Returns true if the part of a message before its ending finishes with QTA QTA. */
bool aftn_is_cancelled(struct slice inside);
/* Formats a wall-clock time as a filing time, and returns a slice of `out`. */
struct slice aftn_filing_time(int64_t wall_ms, char out[AFTN_TIME + 1]);

bool aftn_id_parse(struct slice word, struct aftn_id *out);
/* Returns out, which is empty if the identification is absent. */
const char *aftn_id_print(struct aftn_id id, char out[AFTN_ID_TEXT]);

/* Consumes and returns the next word of *rest, skipping blanks and line ends. Returns an empty
 * slice if no word is left. */
struct slice aftn_take_word(struct slice *rest);
/* Removes the suffix `end` from *text. Returns false if the text does not have that suffix. */
bool aftn_drop_end(struct slice *text, const char *end);
