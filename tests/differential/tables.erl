%% SPDX-License-Identifier: Apache-2.0
%% tables.erl FILE.asn1db...: what asn1ct understood of a module, one line of JSON for each type:
%%
%%   {"id": NAME, "type": NAME, TYPE}
%%   TYPE = "is": NAME                              it refers to a type that has a line of its own
%%          "members": [{"name": NAME, "tag": "CONTEXT 0", "presence": "mandatory", TYPE}]
%%          "element": {TYPE}                       of SEQUENCE OF and SET OF
%%          "base": "PrintableString"               where that is a constraint by itself
%%          "bounds": [LOW, HIGH], "values": [NUMBER], "names": {NAME: NUMBER}
%%          "constraint": TEXT                      one that has no such form
%%
%% each as far as there is any. presence is mandatory, optional or default; a CHOICE without a tag has
%% none here either. Of an extensible constraint asn1ct keeps the root, and it reads SIZE (2 | 5) as 2..5.
-module(tables).
-mode(compile).
-export([main/1]).

main(Files) -> [module(File) || File <- Files].

module(File) ->
    {ok, Table} = ets:file2tab(File),
    [io:put_chars([object([{id, string(Name)}, {type, string(Name)} | type(Type)]), $\n])
     || {_, {typedef, _, _, Name, {type, _, _, _, _, _} = Type}} <- ets:tab2list(Table)].

type({type, _, Definition, Constraints, _, _}) ->
    [{members, array(members(Definition))} | definition(Definition)]
        ++ lists:flatmap(fun constraint/1, Constraints) ++ names(Definition).

definition({'Externaltypereference', _, _, Name}) -> [{is, string(Name)}];
definition({Kind, Element}) when Kind =:= 'SEQUENCE OF'; Kind =:= 'SET OF' ->
    [{element, object(type(Element))}];
definition({'ENUMERATED', _}) -> [{base, string('ENUMERATED')}];
definition('T61String') -> definition('TeletexString');
definition(Base) ->
    Constraining = ['UTF8String', 'NumericString', 'PrintableString', 'TeletexString', 'IA5String',
                    'VisibleString', 'UniversalString', 'BMPString', 'UTCTime', 'GeneralizedTime'],
    [{base, string(Base)} || lists:member(Base, Constraining)].

members({Kind, _, _, _, Components}) when Kind =:= 'SEQUENCE'; Kind =:= 'SET' ->
    [member(Component) || Component <- root(Components)];
members({'CHOICE', Components}) -> [member(Component) || Component <- root(Components)];
members(_) -> [].

%% Without what stands behind the extension marker.
root({Components, _}) -> Components;
root({Components, _, More}) -> Components ++ More;
root(Components) -> [C || C <- Components, element(1, C) =:= 'ComponentType'].

member({'ComponentType', _, Name, Type, Presence, Tags, _}) ->
    object([{name, string(Name)}, {tag, tag(Tags)}, {presence, presence(Presence)} | type(Type)]).

tag([{Class, Number}]) -> string(io_lib:format("~s ~b", [Class, Number]));
tag(_) -> "null".

presence({'DEFAULT', _}) -> string("default");
presence('OPTIONAL') -> string("optional");
presence(_) -> string("mandatory").

constraint({Kind, {Low, High}}) when (Kind =:= 'SizeConstraint' orelse Kind =:= 'ValueRange'),
                                     is_integer(Low), is_integer(High) orelse High =:= 'MAX' ->
    [{bounds, array([bound(Low), bound(High)])}];
constraint({'SingleValue', Values}) when is_list(Values) -> [{values, array([bound(N) || N <- Values])}];
constraint({'SizeConstraint', {{_, _} = Root, _}}) -> constraint({'SizeConstraint', Root});
constraint({{_, _} = Root, []}) -> constraint(Root);
constraint({'WITH COMPONENTS', _}) -> [{constraint, string('WITH COMPONENTS')}];
%% These say which type an open one is, and constrain no value.
constraint(Table) when element(1, Table) =:= simpletable; element(1, Table) =:= componentrelation;
                       element(1, Table) =:= ocft; element(1, Table) =:= constrained_by -> [];
constraint(Other) ->
    [{constraint, string([C || C <- lists:flatten(io_lib:format("~w", [Other])), C =/= $"])}].

bound('MAX') -> string('MAX');
bound(Number) -> integer_to_list(Number).

names({Kind, {Names, _}}) when is_list(Names) -> names({Kind, Names});
names({Kind, Names}) when Kind =:= 'BIT STRING'; Kind =:= 'INTEGER'; Kind =:= 'ENUMERATED' ->
    [{names, object([{Name, integer_to_list(Number)} || {Name, Number} <- Names])}];
names(_) -> [].

object(Members) ->
    ["{", lists:join(", ", [[string(Name), ": ", Value] || {Name, Value} <- Members]), "}"].

array(Items) -> ["[", lists:join(", ", Items), "]"].

string(Text) when is_atom(Text) -> string(atom_to_list(Text));
string(Text) -> ["\"", Text, "\""].
