// Second self: the agent runs its protocol honestly, and also runs a twin instance that misses some messages. Selected
// receivers get the twin's messages instead of the first instance's.
//
//   all messages ──────────► first instance ──► all receivers
//        └─ except `misses` ► twin ───────────► the receivers in `tells`, in place of the first instance
//
// In the outgoing messages, `alters` changes one field and signs again, `withholds` drops selected copies, and
// `repeats` sends them twice. The receivers in `sends_both` get a message from each instance, and only the twin's is
// altered. With `imitates`, the agent signs the messages of others as its own and sends them, as a follower that
// proposes does.
//
// With `first_side` and `second_side`, each of those agents deals with one instance only. Several such Byzantine agents
// then talk instance to instance, so that each side sees a consistent group.
//
// This makes a Byzantine agent from honest code. It can hide a certificate in one view and reveal it in the next, or
// propose different requests to different replicas, and the twin's messages are well formed and correctly signed.
// Unlike `twins`, it chooses the instance separately for each message and receiver.

#include <algorithm>

#include "core/faults/field_transplant.hpp"
#include "core/faults/message_parts.hpp"
#include "core/faults/own_statement.hpp"
#include "faults/behaviours/collusion.hpp"
#include "faults/behaviours/field_names.hpp"
#include "faults/behaviours/named_agents.hpp"
#include "faults/behaviours/two_instances.hpp"
#include "words/field_leaves.hpp"

namespace conclave {

/// The value that replaces an altered field; see the option `says`.
enum class FalseWord { nothing, one, next, earlier, invented };
template <>
struct Choices<FalseWord> {
  static constexpr std::pair<FalseWord, std::string_view> kNames[] = {{FalseWord::nothing, "nothing"},
                                                                      {FalseWord::one, "one"},
                                                                      {FalseWord::next, "next"},
                                                                      {FalseWord::earlier, "earlier"},
                                                                      {FalseWord::invented, "invented"}};
};

/// The part of the agent that is duplicated. core/groups/stack.cpp places the behaviour accordingly.
enum class TwinScope { stack, protocol };
template <>
struct Choices<TwinScope> {
  static constexpr std::pair<TwinScope, std::string_view> kNames[] = {{TwinScope::stack, "stack"},
                                                                      {TwinScope::protocol, "protocol"}};
};

namespace {

/// Selects messages by peer, kind and protocol step.
struct Part {
  std::vector<std::string> agents;
  MessageKinds kinds;
  std::optional<Moment> when;
  static const ParamTable& params() {
    static const auto table =
        Params<Part>()
            .add("agents", &Part::agents, "the agents at the other end, such as `[replica[2]]`; all if not given")
            .add("kinds", &Part::kinds, "kinds of messages; all if not given")
            .add("when", &Part::when, "only messages of this protocol step");
    return table;
  }
};

/// Alters one field in the selected messages.
struct Alteration : Part {
  std::string field;
  FalseWord says = FalseWord::nothing;
  static const ParamTable& params() {
    static const auto table =
        Params<Alteration>()
            .add("agents", &Alteration::agents, "the receivers of the altered message; all if not given")
            .add("kinds", &Alteration::kinds, "kinds of messages; all if not given")
            .add("when", &Alteration::when, "only messages of this protocol step")
            .require("field", &Alteration::field,
                     "the field, as it is named in trace.jsonl; `proposals.digest` is `digest` in each record of "
                     "`proposals`, and `value[2]` is the third number, text or flag within `value`")
            .add(
                "says", &Alteration::says,
                "`nothing`: zero, or left out; `one`: the number, or a list with one empty entry; `next`: a number one "
                "higher; `earlier`: what the agent's message of that kind before said; `invented`: an unknown digest "
                "for each digest in the field. The last three leave a field alone if it has nothing to replace. A "
                "field with a position takes the first three, and `next` then also extends a text and inverts a flag");
    return table;
  }
};

/// Rejects the first name in the path that no kind of record has as a field.
void check_field_path(const std::string& path, Location at, Diagnostics& found) {
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::string name = path.substr(begin, path.find('.', begin) - begin);
    begin += name.size() + 1;
    if (!check_field_name(name, fmt::format("`alters` with `field: {}`", path), at, found)) return;
  }
}

/// Each alteration is a bit in a 64-bit mask.
constexpr std::size_t kAlterationsMax = 64;

class SecondSelf final : public TwoInstances {
 public:
  struct Options : WindowOptions {
    TwinScope wraps = TwinScope::stack;
    std::vector<Part> misses;
    std::vector<Part> tells;
    std::vector<Alteration> alters;
    std::vector<Part> withholds;
    /// It is optional, so that a resolved scenario without it keeps its hash.
    std::optional<std::vector<Part>> repeats;
    std::optional<std::vector<Part>> sends_both;
    std::optional<std::vector<Part>> imitates;
    std::vector<std::string> first_side;
    std::vector<std::string> second_side;
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>()
              .add("wraps", &Options::wraps,
                   "`stack`: each instance has its own layers; `protocol`: both share the layers")
              .add("misses", &Options::misses, "messages that the second instance does not receive")
              .add("tells", &Options::tells, "messages that come from the second instance instead of the first")
              .add("alters", &Options::alters, "messages in which one field is altered")
              .add("withholds", &Options::withholds, "messages that neither instance sends")
              .add("repeats", &Options::repeats, "messages that are sent twice; `[{}]` selects all")
              .add("sends_both", &Options::sends_both,
                   "messages that come from both instances; `alters` then applies only to the second one's")
              .add("imitates", &Options::imitates,
                   "received messages that it signs as its own and sends to `agents`, or else to its group; `alters` "
                   "applies to them")
              .add("first_side", &Options::first_side, "agents that exchange messages with the first instance only")
              .add("second_side", &Options::second_side,
                   "agents that exchange messages with the second instance only; with this option, each instance "
                   "talks to the same instance of every `second_self` that is on neither side");
      return table;
    }
  };
  SecondSelf(const Options& options, const Deployment& deployment)
      : TwoInstances("second_self", deployment, options.window()),
        misses_(scopes(options.misses, deployment.roster)),
        tells_(scopes(options.tells, deployment.roster)),
        alterations_(options.alters),
        altered_(scopes({options.alters.begin(), options.alters.end()}, deployment.roster)),
        withheld_(scopes(options.withholds, deployment.roster)),
        repeated_(scopes(options.repeats.value_or(std::vector<Part>()), deployment.roster)),
        doubled_(scopes(options.sends_both.value_or(std::vector<Part>()), deployment.roster)),
        imitated_(scopes(options.imitates.value_or(std::vector<Part>()), deployment.roster)),
        first_side_(named_agents(options.first_side, deployment.roster)),
        second_side_(named_agents(options.second_side, deployment.roster)),
        roster_(deployment.roster) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written, Diagnostics& found) {
    check_sides(options, deployment.roster, written, found);

    if (options.alters.size() > kAlterationsMax)
      found.error(written.at,
                  fmt::format("`alters` has {} entries, {} at most", options.alters.size(), kAlterationsMax));
    for (const Alteration& alteration : options.alters) {
      const LeafName leaf(alteration.field);
      check_field_path(std::string(leaf.field), written.at, found);
      if (leaf.position && (alteration.says == FalseWord::earlier || alteration.says == FalseWord::invented))
        found.error(written.at, fmt::format("`{}` cannot say `earlier` or `invented`", alteration.field),
                    fmt::format("expected `nothing`, `one` or `next`, or else the whole field `{}`", leaf.field));
    }

    const std::vector<Part> altered(options.alters.begin(), options.alters.end());
    const std::vector<Part> twice = options.repeats.value_or(std::vector<Part>());
    const std::vector<Part> doubled = options.sends_both.value_or(std::vector<Part>());
    const std::vector<Part> imitated = options.imitates.value_or(std::vector<Part>());
    for (const auto& [key, parts] :
         {std::pair("misses", &options.misses), std::pair("tells", &options.tells), std::pair("alters", &altered),
          std::pair("withholds", &options.withholds), std::pair("repeats", &twice), std::pair("sends_both", &doubled),
          std::pair("imitates", &imitated)}) {
      const Value* list = written.is_map() ? written.find(key) : nullptr;
      for (std::size_t i = 0; i < parts->size(); i++) {
        const Value* agents = list && list->is_list() && i < list->items.size() && list->items[i].is_map()
                                  ? list->items[i].find("agents")
                                  : nullptr;
        named_agents((*parts)[i].agents, deployment.roster, &found, agents);
        if (parts != &options.misses && (*parts)[i].when && (*parts)[i].when->nth)
          found.error(agents ? agents->at : written.at, "`nth` counts what the second instance hears, not what it says",
                      "name the view, the slot or the phase");
      }
    }
  }

 private:
  struct Scope {
    std::vector<AgentId> agents;  ///< An empty list selects all agents.
    Part part;
    std::map<AgentId, std::uint64_t> met{};  ///< The number of matching messages of each peer so far, for `nth`.
    bool covers(AgentId other, const Record& message) {
      if (!agents.empty() && std::find(agents.begin(), agents.end(), other) == agents.end()) return false;
      if (!part.kinds.matches(message)) return false;
      if (!part.when) return true;
      return part.when->matches(message) && (!part.when->nth || part.when->nth->contains(++met[other]));
    }
  };

  static void check_sides(const Options& options, const Roster& roster, const Value& written, Diagnostics& found) {
    if (!written.is_map()) return;
    const std::vector<AgentId> first = named_agents(options.first_side, roster, &found, written.find("first_side"));
    for (const AgentId id : named_agents(options.second_side, roster, &found, written.find("second_side")))
      if (std::ranges::count(first, id) > 0)
        found.error(written.find("second_side")->at, fmt::format("`{}` is on both sides", roster.name(id)),
                    "expected it in either `first_side` or `second_side`");
  }

  /// The only instance that deals with this agent, if it is on a side.
  std::optional<Instance> side_of(const View& view, AgentId other) const {
    if (std::ranges::count(first_side_, other) > 0 && acts(view)) return Instance::first;
    if (std::ranges::count(second_side_, other) > 0 && acts(view)) return Instance::second;
    return std::nullopt;
  }
  bool has_twin(AgentId id) const {
    return std::ranges::count(roster_.planned_faults(id), "second_self", &PlannedFault::behaviour) > 0;
  }
  /// The agent is also its own accomplice, so that an instance does not hear the other's messages to itself.
  bool is_accomplice(const View& view, AgentId other) const {
    return !second_side_.empty() && acts(view) && !side_of(view, other) && has_twin(other);
  }

  static std::vector<Scope> scopes(const std::vector<Part>& parts, const Roster& roster) {
    std::vector<Scope> all;
    all.reserve(parts.size());
    for (const Part& part : parts) all.push_back({named_agents(part.agents, roster), part});
    return all;
  }
  bool covered(const View& view, std::vector<Scope>& scopes, AgentId other, const Record& message) const {
    bool any = false;  // There is no early exit, because every scope must count the message.
    for (Scope& scope : scopes) any = scope.covers(other, message) || any;
    return any && acts(view);
  }

  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    const auto* wrapped = message ? message->body->as<Collusion>() : nullptr;
    if (!wrapped || !wrapped->body || !has_started() || !has_twin(message->from)) {
      TwoInstances::on_input(view, input, out);
      if (message && !imitated_.empty()) imitate(view, *message, out);
      return;
    }

    const Message inner{message->from, wrapped->body};
    if (wrapped->face == 0) {
      give_first(view, inner, out);
    } else {
      give_second(view, inner, out);
    }
  }

  /// Sends a received message as the agent's own. Agents with twins are not imitated, or two would never stop.
  void imitate(const View& view, const Message& message, Outbox& out) {
    if (!acts(view) || has_twin(message.from)) return;

    std::vector<AgentId> receivers;
    for (Scope& scope : imitated_)
      for (const AgentId to : AgentRange{conclave::agent(0), roster_.size()})
        if (to != view.self && (!scope.agents.empty() || view.peers.contains(to)) && scope.covers(to, *message.body))
          receivers.push_back(to);
    if (receivers.empty()) return;
    std::ranges::sort(receivers);
    receivers.erase(std::unique(receivers.begin(), receivers.end()), receivers.end());

    struct Rename final : StatementEditor {
      Rename(AgentId author, AgentId imitator) : from(author), to(imitator) {}
      void agent(std::string_view, AgentId& value) override { value = value == from ? to : value; }
      const AgentId from, to;
    } rename(message.from, view.self);

    inject(out, "imitated", message.body->type->name, receivers.front(), receivers.size());
    Outbox own;
    own.multicast(std::move(receivers), restated(message.from, view.crypto, *message.body, rename));
    for (const Effect& effect : own.effects()) alter(view, effect, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    if (alterations_.empty() && withheld_.empty() && repeated_.empty() && second_side_.empty())
      return TwoInstances::on_effect(view, wanted, out);
    Outbox spoken;
    TwoInstances::on_effect(view, wanted, spoken);
    for (const Effect& effect : spoken.effects()) alter(view, effect, out);
  }

  /// Forwards an effect. For a message, it applies `withholds`, `alters` and `repeats` to each receiver's copy.
  void alter(const View& view, const Effect& effect, Outbox& out) {
    const std::optional<Outgoing> message = outgoing(view, effect);
    const auto* send = std::get_if<Send>(&effect);
    if (!message || !send) return out.put(effect);

    // The receivers, by the mask of their alterations and by whether they are accomplices.
    std::map<std::pair<std::uint64_t, bool>, std::vector<AgentId>> told;
    std::vector<AgentId> left_out;
    each_receiver(view, effect, [&](AgentId to) {
      if (covered(view, withheld_, to, *message->body)) return left_out.push_back(to);
      const bool colludes = is_accomplice(view, to);
      // The twin of an accomplice must hear what its side hears.
      const AgentId hearer = colludes && stepping() == Instance::second ? second_side_.front() : to;
      std::uint64_t chosen = 0;
      const bool stays_true = stepping() == Instance::first && covered(view, doubled_, to, *message->body);
      for (std::size_t i = 0; i < alterations_.size() && acts(view) && !stays_true; i++)
        if (altered_[i].covers(hearer, *message->body)) chosen |= std::uint64_t{1} << i;
      told[{chosen, colludes}].push_back(to);
    });

    if (!left_out.empty()) inject(out, "withheld", message->body->type->name, left_out.front(), left_out.size());
    for (auto& [treatment, agents] : told) {
      const auto [chosen, colludes] = treatment;
      RecordPtr body = message->body;
      for (std::size_t i = 0; i < alterations_.size(); i++)
        if (chosen >> i & 1u) body = version(view, body, alterations_[i]);
      if (body != message->body) inject(out, "altered", body->type->name, agents.front(), agents.size());

      if (colludes) body = share(Collusion{.face = static_cast<std::uint8_t>(stepping()), .body = body});
      if (told.size() == 1 && left_out.empty() && body == message->body) {
        out.put(effect);
      } else if (agents.size() == 1) {
        out.send(agents.front(), body);
      } else {
        out.multicast(agents, body);
      }
      send_again(view, *message->body, body, std::move(agents), out);
    }

    for (const Record* part : parts_of(*message->body)) {
      remember(RecordPtr(message->body, part));  // The pointer shares its ownership with the whole message.
      if (const Record* statement = own_statement(*part, view.self)) remember(RecordPtr(message->body, statement));
    }
  }

  /// Sends `body`, which stands for `message`, a second time to those receivers that `repeats` selects.
  void send_again(const View& view, const Record& message, const RecordPtr& body, std::vector<AgentId> receivers,
                  Outbox& out) {
    std::erase_if(receivers, [&](AgentId to) { return to == view.self || !covered(view, repeated_, to, message); });
    if (receivers.empty()) return;
    inject(out, "repeated", message.type->name, receivers.front(), receivers.size());
    if (receivers.size() == 1) {
      out.send(receivers.front(), body);
    } else {
      out.multicast(std::move(receivers), body);
    }
  }

  void remember(const RecordPtr& record) { earlier_[record->type->tag] = record; }

  /// Returns the altered message, or the original if it has no such field or the agent cannot sign the result.
  RecordPtr version(const View& view, const RecordPtr& message, const Alteration& alteration) {
    const RecordPtr part(message, &part_to_alter(view, *message, alteration));
    const RecordPtr changed = version_of_part(view, part, alteration);
    const RecordPtr whole = changed == part ? nullptr : with_part(*message, *part, changed, view.crypto, view.self);
    return whole ? whole : message;
  }

  static bool has_field(const Record& record, std::string_view name) {
    return std::ranges::count(field_names(*record.type), LeafName(name).field) > 0;
  }

  /// The innermost part that has the field. A path, such as `body.value`, begins at the outermost one instead.
  static const Record& part_to_alter(const View& view, const Record& message, const Alteration& alteration) {
    std::vector<const Record*> parts = parts_of(message);
    const Record& content = *parts.front();
    if (parts.size() == 1) return content;

    const std::string name = alteration.field.substr(0, alteration.field.find('.'));
    if (name != alteration.field) std::ranges::reverse(parts);
    prefer_kinds(parts, alteration.kinds.types);
    for (const Record* part : parts) {
      const Record* statement = own_statement(*part, view.self);
      if (has_field(*part, name) || (statement && statement != part->enclosed() && has_field(*statement, name)))
        return *part;
    }
    return content;
  }

  RecordPtr version_of_part(const View& view, const RecordPtr& message, const Alteration& alteration) {
    if (alteration.field.find('.') != std::string::npos) {
      const RecordPtr changed = altered_along(view, *message, alteration.field, alteration.says);
      return changed ? changed : message;
    }

    const Record* statement = own_statement(*message, view.self);
    const bool inside = statement && statement != message.get();
    if (!inside || !has_field(*statement, alteration.field)) {
      const RecordPtr changed = altered(*message, alteration.field, alteration.says);
      if (!changed) return message;
      return statement == message.get() ? view.crypto.sign_again(*changed) : changed;
    }

    const RecordPtr changed = altered(*statement, alteration.field, alteration.says);
    if (!changed) return message;

    // Put the altered statement back, by trying each field until one holds it.
    const RecordPtr made = view.crypto.sign_again(*changed);
    Encoding record = made->encode(), field;
    const auto length = static_cast<std::uint32_t>(record.bytes.size());
    field.bytes.append(reinterpret_cast<const char*>(&length), sizeof length).append(record.bytes);
    for (const std::string_view name : field_names(*message->type)) {
      RecordPtr whole = with_field(*message, name, field.bytes);
      const Record* found = whole ? own_statement(*whole, view.self) : nullptr;
      if (found && found != whole.get() && found->encode().bytes == record.bytes) return whole;
    }
    return message;
  }

  /// Alters the field at the end of a path through nested records, and signs again those that the agent had signed.
  /// Returns nullptr if the path leads to no field.
  RecordPtr altered_along(const View& view, const Record& record, std::string_view path, FalseWord says) {
    const std::size_t dot = path.find('.');
    RecordPtr changed;
    if (dot == std::string_view::npos) {
      changed = altered(record, std::string(path), says);
      remember(record.type->make(&record));
    } else {
      const std::shared_ptr<Record> copy = record.type->make(&record);
      const auto replace = [&](FieldReference held) {
        const codec::FieldShape& shape = held.type->shape;
        const RecordPtr inner = altered_along(view, *shape.get_record(held.address), path.substr(dot + 1), says);
        if (inner && shape.set_record(held.address, inner)) changed = copy;
      };
      if (const FieldReference field = find_field(*copy, path.substr(0, dot)); field.type)
        each_held_record(field, replace);
    }
    return changed && signature_of(record).signer == view.self ? view.crypto.sign_again(*changed) : changed;
  }

  RecordPtr altered(const Record& record, const std::string& field, FalseWord says) const {
    if (const LeafName leaf(field); leaf.position) return with_altered_leaf(record, leaf, says);
    switch (says) {
      case FalseWord::nothing: return transplanted(record, *record.type->make(nullptr), field);
      case FalseWord::one: return with_field(record, field, std::string("\1", 1) + std::string(1000, '\0'));
      case FalseWord::next: return raised(record, field);
      case FalseWord::invented: return with_invented_digests(record, field);
      case FalseWord::earlier: break;
    }
    const auto before = earlier_.find(record.type->tag);
    return before == earlier_.end() ? nullptr : transplanted(record, *before->second, field);
  }

  /// Alters one value within a field. Returns nullptr if the field has no such leaf, or if the value would not change.
  static RecordPtr with_altered_leaf(const Record& record, const LeafName& leaf, FalseWord says) {
    const std::shared_ptr<Record> copy = record.type->make(&record);
    if (const FieldReference field = find_field(*copy, leaf.field); field.type && leaf.position)
      LeafEditor(*leaf.position, says == FalseWord::next, says != FalseWord::nothing).edit(field);
    return copy->encode().bytes == record.encode().bytes ? nullptr : copy;
  }

  /// Replaces each digest in the field by a fixed one, the same for all agents. Returns nullptr if the field has none.
  static RecordPtr with_invented_digests(const Record& record, const std::string& name) {
    struct Invent final : FieldEditor {
      void digest(std::string_view, Digest& value) override {
        value = Digest::of("invented");
        done = true;
      }
      bool done = false;
    } invent;
    const std::shared_ptr<Record> copy = record.type->make(&record);
    codec::Editing editing(invent, false);
    if (const FieldReference field = find_field(*copy, name); field.type)
      editing.visit(name, field.address, *field.type);
    return invent.done ? copy : nullptr;
  }

  /// Returns a copy in which the numeric field is 1 higher.
  static RecordPtr raised(const Record& record, const std::string& field) {
    struct Raise final : FieldEditor {
      explicit Raise(std::string_view name) : wanted(name) {}
      void number(std::string_view name, std::uint64_t& value) override { value += name == wanted; }
      const std::string_view wanted;
    } raise(field);
    return record.type->edit(record, raise);
  }

  bool hears(const View& view, Instance instance, const Message& message) override {
    if (side_of(view, message.from).value_or(instance) != instance) return false;
    return instance == Instance::first || !covered(view, misses_, message.from, *message.body);
  }
  bool speaks(const View& view, Instance instance, AgentId to, const Record& message) override {
    if (const std::optional<Instance> side = side_of(view, to)) return side == instance;
    return is_accomplice(view, to) || covered(view, doubled_, to, message) ||
           covered(view, tells_, to, message) == (instance == Instance::second);
  }

  std::vector<Scope> misses_;
  std::vector<Scope> tells_;
  const std::vector<Alteration> alterations_;
  std::vector<Scope> altered_;  ///< The messages to which each alteration applies.
  std::vector<Scope> withheld_;
  std::vector<Scope> repeated_;
  std::vector<Scope> doubled_;
  std::vector<Scope> imitated_;
  const std::vector<AgentId> first_side_;
  const std::vector<AgentId> second_side_;
  const Roster& roster_;
  std::map<std::uint32_t, RecordPtr> earlier_;  ///< The latest outgoing record of each kind, by its tag.
};

const bool registered = BehaviourCatalog::add<SecondSelf>(
    {.name = "second_self",
     .family = "any",
     .summary = "runs a twin instance that misses some messages and answers chosen receivers",
     .about = "The agent runs honestly and keeps a twin instance of itself. The twin does not receive the messages "
              "in `misses`, so its state and its messages diverge. The receivers in `tells` get the twin's messages"
              " instead of the first instance's. In this way an agent can hide a certificate in one view and reveal"
              " it in the next, or propose different valid values, without protocol-specific code. `conclave "
              "explore` writes its Byzantine agents in this form.",
     .example = "- { behaviour: second_self, agents: \"replica[0]\", misses: [{ agents: [\"client[0]\"] }], "
                "tells: [{ agents: [\"replica[3]\"], when: { view: 0 } }] }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
