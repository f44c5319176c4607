/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the command line by the table of commands. */
#include "cli/options/help.h"

#include "base/json_key.h"
#include "base/limits.h"
#include "base/scan.h"
#include "base/version.h"
#include "base/words.h"
#include "cli/options/guess.h"

#include <assert.h>
#include <string.h>

static const struct option_spec *find_option(const struct option_spec *options, size_t most,
                                             const char *name, size_t len)
{
    for (size_t i = 0; i < most && options[i].name; i++)
        if (strlen(options[i].name) == len && memcmp(options[i].name, name, len) == 0)
            return &options[i];
    return NULL;
}

bool args_takes_value(const struct program *program, const char *command, const char *argument)
{
    const struct option_spec *spec;
    const char *name;

    if (strncmp(argument, "--", 2) != 0)
        return false;
    name = argument + 2;
    spec = find_option(program->global_options, SIZE_MAX, name, strlen(name));
    for (const struct command *c = program->commands; !spec && c->name; c++) {
        if (strcmp(c->name, command) == 0)
            spec = find_option(c->option, COMMAND_OPTIONS, name, strlen(name));
    }
    return spec && spec->argument;
}

/* Other commands name their subject first, so people also type "mailbox add". But "list add" alone
 * asks for a list of that name. */
static const struct command *find_reversed_add(const struct args *args)
{
    if (args->word_count < 2 || strcmp(args->word[1], "add") != 0 ||
        (args->word_count == 2 && strcmp(args->word[0], "list") == 0))
        return NULL;
    for (const struct command *c = args->program->commands; c->name; c++)
        if (strncmp(c->name, "add ", 4) == 0 && strcmp(c->name + 4, args->word[0]) == 0)
            return c;
    return NULL;
}

/* The command that the words begin with; *used: how many words that are. */
static const struct command *find_command(const struct args *args, size_t *used)
{
    char two[128] = "";

    *used = 2;
    if (find_reversed_add(args))
        return find_reversed_add(args);
    if (args->word_count >= 2)
        snprintf(two, sizeof(two), "%s %s", args->word[0], args->word[1]);
    for (const struct command *c = args->program->commands; args->word_count > 0 && c->name; c++) {
        *used = strcmp(c->name, args->word[0]) == 0 ? 1 : 2;
        if (*used == 1 || strcmp(c->name, two) == 0)
            return c;
    }
    return NULL;
}

/* What the options need: the command is known only after the words in front of them. */
static const struct option_spec *any_option(const struct args *args, const char *name, size_t len)
{
    size_t used;
    const struct command *command = find_command(args, &used);
    const struct option_spec *spec =
        find_option(args->program->global_options, SIZE_MAX, name, len);

    if (!spec && command)
        spec = find_option(command->option, COMMAND_OPTIONS, name, len);
    return spec;
}

static bool has_excess_words(const struct args *args, const struct command *command, size_t used)
{
    size_t most = *command->words ? 1 : 0;

    for (const char *c = command->words; *c; c++)
        most += *c == ' ';
    return args->word_count > used + most && !strstr(command->words, "...");
}

static void complain_of_option(const struct args *args, const char *option)
{
    size_t used;
    const struct command *command = find_command(args, &used);
    const bool is_guess_possible = !command || has_excess_words(args, command, used);
    struct buf list;

    /* If the command is wrong, its options are not the mistake. */
    if (is_guess_possible && guess_correct(args))
        return;
    if (!command && args->word_count >= 2 && strcmp(args->word[0], "help") != 0) {
        help_refuse_command(args);
        return;
    }
    buf_init(&list, LIMIT_EVENT_TEXT);
    for (size_t i = 0; command && i < COMMAND_OPTIONS && command->option[i].name; i++)
        buf_printf(&list, "%s--%s", list.len ? ", " : "", command->option[i].name);
    if (!command)
        complain(0, "unknown option %s; command options must come after the command", option);
    else
        complain(0, "unknown option %s; valid options for %s: %s%s", option, command->name,
                 list.len ? "" : "none", buf_cstr(&list) ? buf_cstr(&list) : "");
    buf_free(&list);
}

/* One "--name", "--name=value" or "--name value" at argv[*i]; false after a message. */
static bool take_option(struct args *args, int argc, char **argv, int *i)
{
    static char help[] = "help";
    char *name = strcmp(argv[*i], "-h") == 0 ? help : argv[*i] + 2;
    size_t len = strcspn(name, "=");
    const struct option_spec *spec = any_option(args, name, len);
    char *value = name[len] == '=' ? name + len + 1 : NULL;

    if (!spec) {
        complain_of_option(args, argv[*i]);
        return false;
    }
    if (!spec->argument && value) {
        complain(0, "--%s does not accept a value", spec->name);
        return false;
    }
    if (spec->argument && !value) {
        if (*i + 1 >= argc) {
            complain(0, "--%s requires a value: %s", spec->name, spec->argument);
            return false;
        }
        value = argv[++*i];
    }
    if (spec->argument && !value_check_option(spec, value))
        return false;
    if (args->option_count == ARGS_MAX) {
        complain(0, "too many options: at most %d", ARGS_MAX);
        return false;
    }
    args->option[args->option_count].spec = spec;
    args->option[args->option_count++].value = value ? value : "";
    return true;
}

static bool take_all(struct args *args, int argc, char **argv)
{
    bool options = true;

    for (int i = 1; i < argc; i++) {
        if (options && strcmp(argv[i], "--") == 0) {
            options = false;
        } else if (options && (strncmp(argv[i], "--", 2) == 0 || strcmp(argv[i], "-h") == 0)) {
            if (!take_option(args, argc, argv, &i))
                return false;
        } else if (args->word_count == ARGS_MAX) {
            complain(0, "too many arguments");
            return false;
        } else {
            args->word[args->word_count++] = argv[i];
        }
    }
    return true;
}

static bool check_words(struct args *args, const struct command *command, size_t used)
{
    const bool has_too_many = has_excess_words(args, command, used);
    size_t least = 0;

    if (has_too_many && guess_correct(args))
        return false;
    for (const char *word = command->words; *word; word += strspn(word, " ")) {
        least += *word != '[';
        word += strcspn(word, " ");
    }
    assert(used <= args->word_count);
    args->word_count -= used;
    memmove(args->word, args->word + used, args->word_count * sizeof(args->word[0]));
    if (args->word_count >= least && !has_too_many)
        return true;
    if (!*command->words)
        complain(0, "%s: unexpected argument '%s'; see %s %s --help", command->name, args->word[0],
                 program_name, command->name);
    else
        complain(0, "usage: %s %s %s; see %s %s --help", program_name, command->name,
                 command->words, program_name, command->name);
    return false;
}

/* "help queue list" is "queue list --help". */
static bool wants_help(struct args *args)
{
    if (args->word_count == 0 || strcmp(args->word[0], "help") != 0)
        return args_option(args, "help");
    args->word_count--;
    memmove(args->word, args->word + 1, args->word_count * sizeof(args->word[0]));
    return true;
}

/* Adds --subject and --message-id to the command's filter, if it has one. False after a message. */
static bool join_filter(struct args *args)
{
    static const char *const fields[] = {"subject", "message-id"};
    const struct option_spec *spec =
        find_option(args->command->option, COMMAND_OPTIONS, "filter", strlen("filter"));
    struct buf text;
    bool fits;

    if (!spec || (!args_option(args, fields[0]) && !args_option(args, fields[1])))
        return true;
    buf_init(&text, sizeof(args->filter) - 1);
    buf_slice(&text, slice_str(args_option(args, "filter")));
    for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
        if (args_option(args, fields[i]))
            filter_put_term(fields[i], slice_str(args_option(args, fields[i])), &text);
    }
    fits = !text.error && args->option_count < ARGS_MAX;
    if (fits) {
        snprintf(args->filter, sizeof(args->filter), "%.*s", SLICE_ARG(buf_view(&text)));
        args->option[args->option_count].spec = spec;
        args->option[args->option_count++].value = args->filter;
    } else {
        complain(0, "the filter is too long");
    }
    buf_free(&text);
    return fits;
}

bool args_parse(struct args *args, const struct program *program, int argc, char **argv)
{
    const struct command *command;
    size_t used = 0;
    bool helps;

    args->program = program;
    args->argv = argv;
    if (!take_all(args, argc, argv))
        return false;
    if (args_option(args, "brief"))
        output_expect_people();
    helps = wants_help(args);
    command = find_command(args, &used);
    if (args_option(args, "version")) {
        version_print(program_name);
        return true;
    }
    if (helps)
        return help_show(args, command);
    if (!command)
        return help_refuse_command(args);
    args->command = command;
    if (!args_option(args, "json"))
        value_tell_zones(args);
    return check_words(args, command, used) && join_filter(args);
}

const char *args_verb(const struct args *args)
{
    const char *blank = strchr(args->command->name, ' ');

    assert(blank);
    return blank + 1;
}

/* The last time that an option was given; NULL: it was not. */
static const struct given_option *last_given(const struct args *args, const char *name)
{
    for (size_t i = args->option_count; i > 0; i--)
        if (strcmp(args->option[i - 1].spec->name, name) == 0)
            return &args->option[i - 1];
    return NULL;
}

const char *args_option(const struct args *args, const char *name)
{
    const struct given_option *given = last_given(args, name);

    return given ? given->value : NULL;
}

const char *args_parameter(const struct args *args, const char *name)
{
    const struct given_option *given = last_given(args, name);

    return !given ? NULL : given->spec->argument ? given->value : "1";
}

const char *args_each(const struct args *args, const char *name, size_t n)
{
    for (size_t i = 0; i < args->option_count; i++)
        if (strcmp(args->option[i].spec->name, name) == 0 && n-- == 0)
            return args->option[i].value;
    return NULL;
}

int64_t args_int(const struct args *args, const char *name, int64_t otherwise)
{
    const struct given_option *given = last_given(args, name);
    struct instant at;
    int64_t number;

    if (!given)
        return otherwise;
    if (strcmp(given->spec->argument, "SIZE") == 0 && quantity_read(given->value, "B", &number))
        return number;
    at = value_time(given->spec->argument, given->value);
    if (!at.is_valid && quantity_read(given->value, "s", &number))
        return number;
    assert(at.is_valid); /* The value has been checked. */
    return at.ms;
}

int args_word(const struct args *args, const char *name, int otherwise)
{
    const struct given_option *given = last_given(args, name);

    assert(!given || given->spec->words);
    return given ? words_index(given->spec->words, given->value) : otherwise;
}

const char *args_any(const struct args *args, const char *names)
{
    for (size_t i = 0; i < args->option_count; i++)
        if (words_index(names, args->option[i].spec->name) >= 0)
            return args->option[i].spec->name;
    return NULL;
}

static bool put_option(const struct args *args, const struct given_option *o, struct slice member,
                       bool is_list, json_t *object)
{
    const char *kind = o->spec->argument;
    const struct x4_json_key key = x4_json_key(member);
    json_t *value = !kind ? json_true()
                    : words_index("N|SIZE|DURATION|TIME|WHEN", kind) >= 0
                        ? json_integer(args_int(args, o->spec->name, 0))
                        : json_string(o->value);

    if (is_list && o->value != args_each(args, o->spec->name, 0))
        return json_array_append_new(json_object_get(object, key.text), value) == 0;
    return !json_object_set_new(object, key.text, is_list ? json_pack("[o]", value) : value);
}

bool args_put(const struct args *args, const char *names, json_t *object)
{
    for (struct slice rest = slice_str(names); rest.len;) {
        struct slice member = slice_take_until(&rest, '|');
        const bool is_list = scan_skip(&member, "[]");
        const struct slice name = slice_take_until(&member, '=');

        for (size_t i = 0; i < args->option_count; i++) {
            if (scan_is(name, args->option[i].spec->name) &&
                !put_option(args, &args->option[i], member.len ? member : name, is_list, object))
                return complain(false, "--%.*s: not valid UTF-8", SLICE_ARG(name));
        }
    }
    return true;
}
