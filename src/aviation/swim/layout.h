/* SPDX-License-Identifier: Apache-2.0 */
/* The numbers that the encoder and the decoder of AMQP messages share (AMQP 1.0 part 3, 3.2). */
#pragma once

/* The descriptors of the sections, in the order in which sections occur in a message. */
enum swim_section {
    SECTION_HEADER = 0x70,
    SECTION_DELIVERY_ANNOTATIONS,
    SECTION_MESSAGE_ANNOTATIONS,
    SECTION_PROPERTIES,
    SECTION_APPLICATION_PROPERTIES,
    SECTION_DATA,
    SECTION_SEQUENCE,
    SECTION_VALUE,
    SECTION_FOOTER,
};

/* The positions of fields in the properties section. */
enum {
    FIELD_MESSAGE_ID = 0,
    FIELD_TO = 2,
    FIELD_SUBJECT = 3,
    FIELD_CORRELATION_ID = 5,
    FIELD_CONTENT_TYPE = 6,
    FIELD_CREATION_TIME = 9,
};
