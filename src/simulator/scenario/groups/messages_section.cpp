#include "simulator/scenario/groups/messages_section.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/messages/record_path.hpp"
#include "core/messages/rule_stack.hpp"
#include "core/text/join_text.hpp"
#include "simulator/scenario/draft.hpp"

namespace conclave {

namespace {

/// A layer in the stack of a group.
struct GroupLayer {
  std::string group;
  std::string layer;
};

template <class Predicate>
std::optional<GroupLayer> first_layer_with(const Scenario& scenario, Predicate has) {
  for (const GroupSection& group : scenario.groups)
    for (const LayerCatalog::Chosen& layer : group.layers)
      if (has(traits_of(LayerKind::kName, layer.name).stack)) return GroupLayer{group.name, layer.name};
  return std::nullopt;
}

/// Checks the kinds and the fields that one rule names.
class RuleNames {
 public:
  RuleNames(const MessageRule& rule, const Value& written, Draft& draft)
      : rule_(rule), written_(written), scenario_(draft.scenario), diagnostics_(draft.diagnostics) {}

  void check() {
    const std::size_t errors_before = diagnostics_.count();
    read_kinds();
    if (diagnostics_.count() > errors_before) return;

    for (const std::string_view key : {"conversation", "id", "after"})
      if (const Value* field = written_.find(key)) check_field(field->text, field->at);

    const Value* when = written_.find("when");
    if (const Value* fields = when ? when->find("fields") : nullptr)
      for (const Value::Entry& field : fields->entries) check_field(field.key, field.at);
  }

 private:
  void read_kinds() {
    if (!rule_.kinds) return;
    const Value& written = *written_.find("kinds");
    if (written.items.empty())
      diagnostics_.error(written.at, "`kinds` is empty", "name a kind, or leave `kinds` out to select all messages");

    for (const Value& name : written.items) {
      if (const RecordType* kind = find_record_type(name.text)) {
        kinds_.push_back(kind);
      } else {
        diagnostics_.error(name.at, fmt::format("unknown kind of message `{}`", name.text),
                           suggestion(name.text, record_type_names()));
      }
    }
  }

  void check_field(const std::string& field, Location at) {
    const RecordPath path(field);
    if (kinds_.empty()) return check_field_of_any_kind(path, at);

    for (const RecordType* kind : kinds_) {
      const std::optional<RecordPath::Absence> absence = path.absence_in(*kind);
      if (!absence || has_undeclared_fields(*kind)) continue;
      diagnostics_.error(at, fmt::format("`{}` has no field `{}`", kind->name, field),
                         absence->known.empty() ? "" : suggestion(absence->name, absence->known));
    }
  }

  /// Only the run shows the members of JSON messages, so it warns about those instead.
  void check_field_of_any_kind(const RecordPath& path, Location at) {
    const auto speaks_json = [](const GroupSection& group) {
      return find_component(ProtocolKind::kName, group.protocol.name)->family == "maelstrom";
    };
    if (has_external_programs(scenario_) || std::ranges::any_of(scenario_.groups, speaks_json)) return;

    // The hint concerns the last name of the path that some kind reaches.
    const std::string first = path.text().substr(0, path.text().find('.'));
    RecordPath::Absence furthest{first, {}};
    for (const std::string& name : record_type_names()) {
      const std::optional<RecordPath::Absence> absence = path.absence_in(*find_record_type(name));
      if (!absence) return;
      if (furthest.name == first && absence->name != first) furthest = {absence->name, {}};
      if (absence->name == furthest.name)
        furthest.known.insert(furthest.known.end(), absence->known.begin(), absence->known.end());
    }

    const std::string near = nearest(furthest.name, furthest.known);
    diagnostics_.error(at, fmt::format("no kind of message has a field `{}`", path.text()),
                       near.empty() ? "add `kinds` to the rule, and this error lists their fields"
                                    : fmt::format("did you mean `{}`?", near));
  }

  const MessageRule& rule_;
  const Value& written_;
  const Scenario& scenario_;
  Diagnostics& diagnostics_;
  std::vector<const RecordType*> kinds_;
};

/// Checks what the rules ask of the layers.
class RuleEffects {
 public:
  explicit RuleEffects(Draft& draft)
      : scenario_(draft.scenario),
        diagnostics_(draft.diagnostics),
        total_order_(first_layer_with(scenario_,
                                      [](const StackTraits& layer) { return layer.role == StackRole::total_order; })) {
    for (const GroupSection& group : scenario_.groups) stacks_.emplace_back(group.stack);
  }

  /// Returns false if the rules cannot act on any stack.
  bool check_stacks(Location at) {
    const auto hides_messages = [](const StackTraits& layer) {
      return layer.role == StackRole::dissemination || layer.opaque;
    };
    if (const std::optional<GroupLayer> found = first_layer_with(scenario_, hides_messages)) {
      diagnostics_.error(at,
                         fmt::format("`{}` in the stack of `{}` relays or encodes messages, so it cannot follow rules",
                                     found->layer, found->group),
                         "remove `messages` or that layer");
      return false;
    }

    std::set<std::string> unaware;
    for (const RuleStack& stack : stacks_) unaware.insert(stack.unaware_layers().begin(), stack.unaware_layers().end());
    for (const std::string& layer : unaware)
      diagnostics_.note(
          kNoEffect,
          fmt::format("`messages` may have no effect on `{}`, which does not declare that it follows rules: "
                      "it can treat all messages alike, and hide their rules from the layers outside it",
                      layer),
          {{"option", "messages"}, {"layer", layer}});

    if (any_stack([](const RuleStack& stack) { return stack.position().has_value(); })) return true;
    note_unread("messages", "no stack has a delivery layer");
    return false;
  }

  /// A written order or guarantee is a demand, so a stack must offer it. A user's layer may do so without saying it.
  void check_demands(const MessageRule& rule, const Value& written) {
    const bool has_users_layer = std::ranges::any_of(scenario_.groups, [](const GroupSection& group) {
      return std::ranges::any_of(
          group.layers, [](const auto& layer) { return !find_component(LayerKind::kName, layer.name)->built_in; });
    });
    if (rule.delivery == RuleDelivery::reliable && !any_stack(&RuleStack::is_reliable) && !has_users_layer)
      diagnostics_.error(place_of(written, "delivery"), "no stack has a reliable layer",
                         "put one at the start of the `stack`; `conclave explain contracts` lists them");
    if (rule.is_best_effort()) return;

    for (const std::string_view key : {"conversation", "order", "id", "after"})
      if (total_order_ && written.find(key))
        return diagnostics_.error(place_of(written, key),
                                  fmt::format("`{}` cannot apply, because `{}` gives all messages of `{}` one order",
                                              key, total_order_->layer, total_order_->group),
                                  "only `delivery: best_effort` takes a message out of a total order");

    if (rule.order && !is_offered(*rule.order) && !has_users_layer)
      diagnostics_.error(place_of(written, "order"),
                         fmt::format("no stack offers the order `{}`", written.find("order")->text),
                         fmt::format("expected a stack with {}", offering_layers(*rule.order)));
  }

  void note_unread_keys(const MessageRule& rule, const Value& written, const std::string& path) {
    const auto note_unused = [&](std::string_view key, const std::string& reason) {
      if (written.find(key)) note_unread(fmt::format("{}.{}", path, key), reason);
    };

    // A sweep may vary `delivery` or `order` in a rule that has the other keys too.
    const MessageOrder order = rule.asked_order();
    if (rule.is_best_effort()) note_unused("order", "a best-effort message has no order");
    if (rule.is_best_effort() || order == MessageOrder::none) {
      for (const std::string_view key : {"conversation", "id", "after"})
        note_unused(key, "the rule's messages have no order");
      if (!rule.is_best_effort() && !any_stack(&RuleStack::has_order))
        note_unused("order", "no stack has an ordering layer");
      return;
    }

    if (!is_offered(order)) note_unused("order", "no layer declares that it offers this order");
    const bool links_messages = (rule.id || rule.after) && order == MessageOrder::partial && is_offered(order);
    if (!links_messages)
      for (const std::string_view key : {"id", "after"})
        note_unused(key, order == MessageOrder::partial ? "it needs a stack with " + offering_layers(order)
                                                        : "the rule's order is not `partial`");
    if (!links_messages && !any_stack(&RuleStack::orders_by_conversation))
      note_unused("conversation", "it needs a stack with " + offering_layers(MessageOrder::strict));
  }

 private:
  template <class Predicate>
  bool any_stack(Predicate has) const {
    return std::ranges::any_of(stacks_, has);
  }

  bool is_offered(MessageOrder order) const {
    return any_stack([order](const RuleStack& stack) { return stack.offers(order); });
  }

  static std::string offering_layers(MessageOrder order) {
    return fmt::format("`{}`", join_text(layers_offering(order), "` or `"));
  }

  void note_unread(const std::string& option, const std::string& reason) {
    diagnostics_.note(kNoEffect, fmt::format("`{}` has no effect, because {}", option, reason), {{"option", option}});
  }

  const Scenario& scenario_;
  Diagnostics& diagnostics_;
  const std::optional<GroupLayer> total_order_;
  std::vector<RuleStack> stacks_;
};

}  // namespace

void check_message_rules(Draft& draft) {
  // After another error, rules or stacks may be missing from the lists.
  if (!draft.section.messages || draft.section.messages->empty() || !draft.diagnostics.empty()) return;
  const std::vector<MessageRule>& rules = *draft.section.messages;
  const Value& written = *draft.document.find("messages");
  if (rules.size() > kMessageRulesMax)
    return draft.diagnostics.error(written.at, fmt::format("`messages` has {} rules", rules.size()),
                                   fmt::format("expected at most {}", kMessageRulesMax));

  RuleEffects effects(draft);
  const bool needs_layers = !std::ranges::all_of(rules, &MessageRule::has_only_priority);
  const bool has_effect = needs_layers && effects.check_stacks(written.at);
  const bool has_ids = std::ranges::any_of(rules, [](const MessageRule& rule) { return rule.id.has_value(); });
  for (std::size_t i = 0; i < rules.size(); i++) {
    const Value& entry = written.items[i];
    RuleNames(rules[i], entry, draft).check();
    if (rules[i].after && !has_ids)
      draft.diagnostics.error(place_of(entry, "after"), "no rule has an `id`, so `after` can name no message",
                              "add the field that names a message, as in `id: number`");

    if (rules[i].priority && draft.section.network.model == NetworkModel::flow)
      draft.diagnostics.error(place_of(entry, "priority"), "`priority` beside `model: flow`",
                              "flows wait in no queue: leave one of the two out");

    effects.check_demands(rules[i], entry);
    if (has_effect) effects.note_unread_keys(rules[i], entry, message_rule_path(i));
  }
}

}  // namespace conclave
