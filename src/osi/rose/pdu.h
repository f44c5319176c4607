/* SPDX-License-Identifier: Apache-2.0 */
/* The four PDUs of ROSE (X.880 9), read and written in pieces, because the value in one may be
 * larger than memory. Here a PDU is a head, which is everything in front of the argument, result or
 * parameter, and that value, which stays undecoded. */
#pragma once

#include "ber/stream.h"
#include "osi/rose/protocol.h"

/* The values are the tags. */
enum rose_pdu_type {
    ROSE_PDU_NONE,
    ROSE_PDU_INVOKE,
    ROSE_PDU_RESULT,
    ROSE_PDU_ERROR,
    ROSE_PDU_REJECT
};

enum { ROSE_INTEGER_MAX = 32 };

/* The contents octets of an INTEGER. The peer's invoke identifiers are echoed, never computed with.
 */
struct rose_integer {
    uint8_t octets[ROSE_INTEGER_MAX];
    uint8_t len;
};

static inline struct slice rose_integer_octets(const struct rose_integer *integer)
{
    return slice_make(integer->octets, integer->len);
}

/* Stands for a code that is absent, an OID or out of range. No table has it. */
#define ROSE_NO_CODE INT64_MIN

struct rose_head {
    enum rose_pdu_type type;
    struct rose_integer id; /* empty for the NULL that a reject may have */
    bool is_linked;
    int64_t code;              /* of the operation or the error */
    enum rose_problem problem; /* of a reject */
    uint64_t length;           /* of the value; 0: there is none; UINT64_MAX: it is not known */
};

/* Appends what stands in front of the value. Returns how many indefinite lengths it has begun. */
unsigned rose_put_head(const struct rose_head *head, struct buf *out);

enum rose_member {
    ROSE_MEMBER_PDU,
    ROSE_MEMBER_ID,
    ROSE_MEMBER_RESULT, /* the SEQUENCE around the code and the value of a result */
    ROSE_MEMBER_CODE,
    ROSE_MEMBER_PROBLEM,
    ROSE_MEMBER_VALUE,
    ROSE_MEMBER_NONE,
};

/* Reads one PDU. All zero: a new reader. */
struct rose_reader {
    struct rose_head head;   /* as far as it has been read */
    enum rose_problem fault; /* after ROSE_READ_FAULT */
    struct ber_stream stream;
    enum rose_member member;     /* the one that is being read, or comes next */
    bool in_member;              /* Its TLV has begun. */
    struct rose_integer integer; /* its contents so far */
};

enum rose_reading {
    ROSE_READ_MORE,  /* The input is used up. */
    ROSE_READ_HEAD,  /* The head is complete, and a value begins. */
    ROSE_READ_VALUE, /* *piece has the next octets of the value's TLV. */
    ROSE_READ_END,   /* The PDU is complete. If it has no value, there was no ROSE_READ_HEAD. */
    ROSE_READ_FAULT,
};

/* Takes what it needs off the front of *in. It must not be called after END or FAULT. */
enum rose_reading rose_read(struct rose_reader *reader, struct slice *in, struct slice *piece);
