# SPDX-License-Identifier: Apache-2.0
"""A user agent that speaks P7, written from X.413's module MSAbstractService, whose tags are explicit. An
attribute type is its encoded object identifier here."""
import collections

from .apdu import utc
from .ber import bits, ia5, integer, oid, tlv
from .p3client import ADMINISTRATION, SUBMISSION, UserAgent

MS_ACCESS, MS_ACCESS_94 = 4, 11  # application contexts
MS_BIND, RETRIEVAL = 9, 5  # abstract syntaxes
SYNTAXES_88, SYNTAXES_94 = (MS_BIND, SUBMISSION, RETRIEVAL, ADMINISTRATION), (17, 13, 15, 16)
AUTHENTICATION_ERROR, UNACCEPTABLE_SECURITY_CONTEXT, BUSY = range(3)  # errors of the bind

SUMMARIZE, LIST, FETCH, DELETE, REGISTER_MS, ALERT, MODIFY = range(20, 27)
(ATTRIBUTE_ERROR, AUTO_ACTION_REQUEST_ERROR, DELETE_ERROR, FETCH_RESTRICTION_ERROR, RANGE_ERROR,
 SECURITY_ERROR, SERVICE_ERROR, SEQUENCE_NUMBER_ERROR, INVALID_PARAMETERS) = range(21, 30)

NEW, LISTED, PROCESSED = range(3)
DELIVERED_MESSAGE, DELIVERED_REPORT, RETURNED_CONTENT = range(3)
AUTO_FORWARD, AUTO_ALERT = oid('2.6.4.4.0'), oid('2.6.4.4.1')
TRUE = b'\x01\x01\xff'


def general(number):
    return oid(f'2.6.4.3.{number}')


def heading(number):
    return oid(f'2.6.1.7.{number}')


CHILDREN, CONTENT, CONTENT_ID, CONTENT_LENGTH, CONTENT_RETURNED = map(general, (0, 1, 4, 6, 7))
CONTENT_TYPE, CREATION_TIME, STATUS, ENTRY_TYPE, INTENDED = map(general, (8, 11, 15, 16, 17))
ENVELOPE, IDENTIFIER, DELIVERY_TIME, SUBMISSION_TIME, ORIGINATOR = map(general, (18, 19, 20, 23, 27))
OTHER_RECIPIENTS, PARENT, REPORT_LINES, PRIORITY, REPORT_ENVELOPE = map(general, (28, 29, 30, 31, 34))
SEQUENCE_NUMBER, SUBJECT_IDENTIFIER, THIS_RECIPIENT = map(general, (39, 40, 41))
IPM_ENTRY_TYPE, THIS_IPM, SUBJECT = oid('2.6.1.6.0'), heading(1), heading(4)
# The result of a bind has room for only a part of these.
ATTRIBUTES = [*map(general, range(42)), *(oid(f'2.6.1.{family}.{n}') for family, count in
                                          ((6, 3), (7, 38), (8, 27), (9, 15)) for n in range(count))]


def tagged(number, *value):
    return tlv(0xa0 + number, *value)


def member(element, number):
    """What is inside the explicit tag with that number, or None."""
    outer = element.child(0xa0 + number)
    return outer and outer.members[0]


def number_in(element, number):
    return (inner := member(element, number)) and inner.number()


def list_in(element, number):
    return inner.members if (inner := member(element, number)) else []


ASK_CONFIGURATION = tagged(5, TRUE)  # a member of the bind


# ---- filters ------------------------------------------------------------------------------------

def comparison(number):
    return lambda attribute, value: tagged(0, tagged(number, tlv(0x30, attribute, value)))


equal, at_least, at_most, similar = map(comparison, (0, 2, 3, 5))
IS_NEW = equal(STATUS, integer(NEW))


def substrings(attribute, initial=None, middle=None, final=None):
    parts = (tagged(n, tlv(0x14, part)) for n, part in enumerate((initial, middle, final)) if part)
    return tagged(0, tagged(1, tlv(0x30, attribute, tlv(0x30, *parts))))


def present(attribute):
    return tagged(0, tagged(4, attribute))


def all_of(*filters):
    return tagged(1, tlv(0x31, *filters))


def any_of(*filters):
    return tagged(2, tlv(0x31, *filters))


def negated(condition):
    return tagged(3, condition)


# ---- arguments and results ----------------------------------------------------------------------

def selector(where=None, numbers=None, times=None, limit=None, children=False, override=None):
    """numbers and times are pairs, of which either end may be None."""
    def between(choice, ends, encode):
        given = (tagged(n, encode(end)) for n, end in enumerate(ends) if end is not None)
        return tagged(1, tagged(choice, tlv(0x30, *given)))
    members = [children and tagged(0, TRUE), numbers and between(0, numbers, integer),
               times and between(1, times, utc), where and tagged(2, where),
               limit and tagged(3, integer(limit)), override and tagged(4, bits(override, 0x03))]
    return tagged(1, tlv(0x31, *filter(None, members)))


def selection(attributes, number=3):
    return tagged(number, tlv(0x31, *(tlv(0x31, one) for one in attributes))) if attributes else b''


def fetching(number, *attributes):
    return tlv(0x31, tagged(2, integer(number)), selection(attributes))


def auto_action(kind, identifier, *parameter):
    """A member of register-MS."""
    return tagged(0, tlv(0x31,
                         tlv(0x30, kind, tagged(0, integer(identifier)), tagged(1, tlv(0x31, *parameter)))))


def problems(error):
    """Of a rose.Failed: its code, and each problem with the encoded type or number that has it."""
    listed = list_in(error.parameter, 1 if error.code == SEQUENCE_NUMBER_ERROR else 0)
    return error.code, [(number_in(one, 0), member(one, 1).encoded()) for one in listed]


class Entry:
    """An EntryInformation. entry[TYPE] is the only value of that attribute."""

    def __init__(self, information):
        self.number, attributes = information.members[0].number(), information.child(0x31)
        self.values = {one.members[0].encoded(): one.members[1].members
                       for one in (attributes.members if attributes else ())}

    def __getitem__(self, attribute):
        [value] = self.values[attribute]
        return value


Page = collections.namedtuple('Page', 'entries next')
Found = collections.namedtuple('Found', 'entry further next')
# counts has, for each attribute that was asked for, the number of entries by encoded value or None.
Summary = collections.namedtuple('Summary', 'count span next counts')


class P7Client(UserAgent):
    """Keyword arguments are those of selector()."""

    def __init__(self, transport, context=MS_ACCESS, syntaxes=SYNTAXES_88, **session):
        super().__init__(transport, context, syntaxes, **session)

    def available(self):
        """The attribute types of the store, after a bind with ASK_CONFIGURATION."""
        return [one.encoded() for one in member(self.bound, 4).members]

    def summarize(self, *attributes, **which):
        requests = tagged(2, tlv(0x30, *attributes)) if attributes else b''
        result = self.call(RETRIEVAL, SUMMARIZE, tlv(0x31, selector(**which), requests))
        counts = [{**({None: number_in(summary, 0)} if member(summary, 0) else {}),
                   **{row.members[1].encoded(): row.members[2].number() for row in list_in(summary, 1)}}
                  for summary in list_in(result, 3)]
        span = (ends := member(result, 2)) and (number_in(ends, 0), number_in(ends, 1))
        return Summary(number_in(result, 1), span, number_in(result, 0), counts)

    def page(self, *attributes, **which):
        result = self.call(RETRIEVAL, LIST, tlv(0x31, selector(**which), selection(attributes)))
        return Page([Entry(one) for one in list_in(result, 1)], number_in(result, 0))

    def list(self, *attributes, **which):
        return self.page(*attributes, **which).entries

    def numbers(self, **which):
        return [entry.number for entry in self.list(SEQUENCE_NUMBER, **which)]

    def fetch(self, number, *attributes):
        return Entry(member(self.call(RETRIEVAL, FETCH, fetching(number, *attributes)), 0))

    def search(self, *attributes, **which):
        """A fetch by a selector."""
        result = self.call(RETRIEVAL, FETCH, tlv(0x31, selector(**which), selection(attributes)))
        return Found((first := member(result, 0)) and Entry(first),
                     [one.number() for one in list_in(result, 1)], number_in(result, 2))

    def delete(self, *numbers, **which):
        items = tagged(2, tlv(0x31, *map(integer, numbers))) if numbers else selector(**which)
        self.order(RETRIEVAL, DELETE, tlv(0x31, items))

    def register_ms(self, *members):
        self.order(RETRIEVAL, REGISTER_MS, tlv(0x31, *members))

    def register_password(self, old, new):
        self.register_ms(tagged(4, tlv(0x30, tagged(0, ia5(old)), tagged(1, ia5(new)))))

    def register_alert(self, *attributes, identifier=1, where=None):
        self.register_ms(auto_action(AUTO_ALERT, identifier, tagged(0, where) if where else b'',
                                     selection(attributes, 2)))

    def alert(self):
        """Waits for the next alert and answers it; gives the registration's identifier and the Entry."""
        invoked = self.invoked()
        assert (invoked.context, invoked.code) == (self.contexts[RETRIEVAL], ALERT)
        self.succeed(invoked)
        return number_in(invoked.value, 0), (entry := member(invoked.value, 2)) and Entry(entry)
