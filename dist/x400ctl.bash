# shellcheck shell=bash
# SPDX-License-Identifier: Apache-2.0
# bash completion for x400ctl. Commands, options and what they take come from its own help, names of
# objects, items and connectors from the MTA if it answers. zsh and fish run this file as a program, so that
# all shells offer the same: see its end.

# Last values of the DNs of a class's objects; blanks become hyphens, which x400ctl reads as blanks.
# A name that JSON has to escape, such as one with a direction character, is not offered.
_x400ctl_names() { # [CLASS]
    "${_x400ctl[@]}" --json show ${1:+--class "$1"} 2>/dev/null |
        sed -n 's|^ *"/[^"]*=\([^"=\\]*\)": {.*|\1|p' | tr ' ' '-'
}

_x400ctl_recipients() {
    _x400ctl_names mailbox
    _x400ctl_names list
    _x400ctl_names contact
}

# What stands for a placeholder of the help, one word a line.
_x400ctl_values() { # PLACEHOLDER DOC
    case $1 in
    CONNECTOR*) _x400ctl_names connector ;;
    MAILBOX) _x400ctl_names mailbox ;;
    LIST) _x400ctl_names list ;;
    WHO* | ADDRESS) _x400ctl_recipients ;;
    GATEWAY) _x400ctl_names gateway ;;
    NAME) _x400ctl_names ;;
    CLASS) # The complaint about a wrong class lists all.
        "${_x400ctl[@]}" show --class '?' 2>&1 | sed 's/.* is not //; s/, /\n/g; s/ or /\n/' ;;
    NODE) "${_x400ctl[@]}" --json node list 2>/dev/null | sed -n 's/^ *"node": "\(.*\)".*/\1/p' ;;
    TOKEN) "${_x400ctl[@]}" token list 2>/dev/null | sed '1d; s/ .*//' ;;
    TRACE) "${_x400ctl[@]}" --json trace list 2>/dev/null | sed -n 's/^ *"name": "\(.*\)".*/\1/p' | sort -u ;;
    ENTRY) printf '%s\n' first last ;;
    ITEM) "${_x400ctl[@]}" --json queue list 2>/dev/null | sed -n 's/^ *"item": \([0-9]*\).*/\1/p' ;;
    PRIORITY | KIND | LEVEL | STATE) # "report to request: none, non-delivery (default) or delivery"
        sed 's/.*: //; s/ ([^)]*)//g; s/, /\n/g; s/ or /\n/g' <<<"$2" ;;
    esac
}

# Prints the lines of its input that complete a word. Not compgen -W, which would run a $(command) in a name.
# x400ctl takes a name in any case and with blanks, so what was typed can stay as it is.
_x400ctl_matches() { # CURRENT
    local value typed=${1// /-}

    while IFS= read -r value; do
        # shellcheck disable=SC2059 # the format is %q or %s
        [[ ${value,,} == "${typed,,}"* ]] && printf "$quoting\n" "$1${value:${#1}}"
    done
}

_x400ctl_reply() { # PLACEHOLDER DOC CURRENT
    if [[ $1 == FILE || $1 == PATH ]]; then
        compopt -o filenames 2>/dev/null
        wants_file=yes
        mapfile -t COMPREPLY < <(compgen -f -- "$3")
    else
        mapfile -t COMPREPLY < <(_x400ctl_values "$1" "$2" | _x400ctl_matches "$3")
    fi
}

# Attributes of the object that is set, or the values of the one whose "=" has been typed. Bash takes
# the "=" for a word of its own, unless COMP_WORDBREAKS lacks it.
_x400ctl_assignment() { # OBJECT CURRENT [CLASS]
    local attributes attribute='' current=$2 typed='' name value choices=''

    attributes=$("${_x400ctl[@]}" set "$1" ${3:+--class "$3"} 2>/dev/null | sed 1d)
    if [[ $current == = ]]; then
        attribute=${COMP_WORDS[COMP_CWORD - 1]}
        current=''
    elif [[ ${COMP_WORDS[COMP_CWORD - 1]} == = ]]; then
        attribute=${COMP_WORDS[COMP_CWORD - 2]}
    elif [[ $current == *=* ]]; then
        attribute=${current%%=*}
        typed=$attribute=
        current=${current#*=}
    fi
    if [[ -z $attribute ]]; then
        compopt -o nospace 2>/dev/null
        mapfile -t COMPREPLY < <(compgen -S = -W "$(cut -d ' ' -f 1 <<<"$attributes")" -- "$current")
        return
    fi
    # "always, never or remote-initiated"; a range or a type of value has no choices
    while read -r name value; do
        [[ $name == "${attribute%[+-]}" ]] && choices=${value%%  *}
    done <<<"$attributes"
    case $choices in
    recipient | 'list of recipients' | 'list of senders') _x400ctl_reply WHO '' "$current" ;;
    'name of object') # "stack", "dead-letter-mailbox": the last word is the class.
        mapfile -t COMPREPLY < <(_x400ctl_names "${attribute##*-}" | _x400ctl_matches "$current") ;;
    *' or '*) mapfile -t COMPREPLY < <(compgen -W "$(sed 's/, / /g; s/ or / /' <<<"$choices")" -- "$current") ;;
    esac
    COMPREPLY=("${COMPREPLY[@]/#/$typed}")
}

# Fills COMPREPLY. Its caller has the variables command, help, quoting and wants_file.
_x400ctl_find() {
    local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD - 1]}
    local -a words=() usage=() _x400ctl=("${COMP_WORDS[0]}")
    local commands word line i taken=1 class=''

    help=$("${_x400ctl[@]}" --help 2>/dev/null)
    commands=$(sed -n '/^commands:/,/^options of/s/^  \([a-z-]* \{0,1\}[a-z-]*\).*/\1/p' <<<"$help" |
        sed 's/ *$//')
    for ((i = 1; i < COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        [[ $word == --socket ]] && _x400ctl+=(--socket "${COMP_WORDS[i + 1]}")
        [[ $word == --class ]] && class=${COMP_WORDS[i + 1]}
        [[ $word == -* || ${COMP_WORDS[i - 1]} =~ ^--(socket|class)$ ]] || words+=("$word")
    done
    COMPREPLY=()
    [[ ${words[0]-} == help ]] && words=("${words[@]:1}")
    command=${words[0]-}
    if grep -qxF -- "$command ${words[1]-}" <<<"$commands"; then
        command+=" ${words[1]}"
        taken=2
    elif ! grep -qxF -- "$command" <<<"$commands" ||
        [[ $previous == events && $command == events && $current != -* ]]; then
        if [[ -z $command ]]; then
            word=$(cut -d ' ' -f 1 <<<"$commands" | sort -u)
        else
            word=$(sed -n "s/^$command //p" <<<"$commands")
        fi
        [[ $current == -* ]] && word='--socket --json --brief --yes --help --version'
        mapfile -t COMPREPLY < <(compgen -W "$word" -- "$current")
        return
    fi
    # shellcheck disable=SC2086 # a command may be two words
    help=$("${_x400ctl[@]}" $command --help 2>/dev/null)
    if [[ $previous == --* ]]; then
        line=$(grep -e "^  $previous [A-Z]" <<<"$help")
        if [[ -n $line ]]; then
            read -r _ word line <<<"$line"
            _x400ctl_reply "$word" "$line" "$current"
            return
        fi
    fi
    if [[ $current == -* ]]; then
        word=$(sed -n 's/^  \(--[a-z-]*\).*/\1/p' <<<"$help")
        mapfile -t COMPREPLY < <(compgen -W "$word" -- "$current")
        return
    fi
    if [[ $command == set && ${#words[@]} -gt 1 ]]; then
        _x400ctl_assignment "${words[1]}" "$current" "$class"
        return
    fi
    # The placeholder of this argument; the last one may stand for many.
    read -r -a usage < <(sed "1!d; s/^usage: x400ctl $command *//; s/\[options\]//; s/[].[]//g" \
        <<<"$help")
    i=$((${#words[@]} - taken))
    ((${#usage[@]} > 0 && i >= ${#usage[@]})) && i=$((${#usage[@]} - 1))
    if [[ $command == 'add '* && ${usage[i]-} == ATTRIBUTE=VALUE ]]; then
        # The new object has the same attributes as any other of its class.
        class=${command#add }
        _x400ctl_assignment "$(_x400ctl_names "$class" | sed 1q)" "$current" "$class"
        return
    fi
    _x400ctl_reply "${usage[i]-}" '' "$current"
}

_x400ctl_complete() {
    local command help quoting=%q wants_file

    _x400ctl_find
}

# Prints what the last word may become, one a line, unquoted, with a tab and its line of the help. The exit
# status 2 asks the shell to offer files.
_x400ctl_print() { # x400ctl WORD...
    local command help quoting=%s wants_file='' candidate row
    local placeholders='( [][A-Z.=|-]+)* +' rest

    unset COLUMNS # x400ctl would break the lines of its help there.
    COMP_WORDS=("$@")
    COMP_CWORD=$(($# - 1))
    _x400ctl_find
    [[ -z $wants_file ]] || return 2
    for candidate in "${COMPREPLY[@]}"; do
        # The help of a command begins with a capital, so "queue" does not get the line of "queue list".
        row=${command:+$command }$candidate rest=$'([[:upper:]][^\n]*)'
        [[ $candidate == --* ]] && row=$candidate rest=$'([^ ][^\n]*)'
        if [[ $help =~ $'\n'"  $row"$placeholders$rest ]]; then
            printf '%s\t%s\n' "$candidate" "${BASH_REMATCH[2]}"
        else
            printf '%s\n' "$candidate"
        fi
    done
}

if (return 0 2>/dev/null); then # Only a file that is sourced may return.
    complete -F _x400ctl_complete x400ctl
else
    _x400ctl_print "$@"
fi
