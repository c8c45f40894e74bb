#include "simulator/run/judge/rule_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/faults/fault_traits.hpp"
#include "core/messages/kind_passed_over.hpp"
#include "core/messages/message_selected.hpp"
#include "core/messages/message_steps.hpp"
#include "core/messages/record_path.hpp"
#include "core/messages/rule_stack.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"

namespace conclave {

namespace {

/// A value of `after` is a user's data, which can be long and need not be text.
std::string shown_message_id(std::string id) {
  constexpr std::size_t kShownMost = 40;
  if (id.size() > kShownMost) id = id.substr(0, kShownMost) + "...";
  std::ranges::replace_if(
      id, [](char c) { return c < ' ' || c > '~'; }, '?');
  return id;
}

/// True for a phase that a protocol can have although a run does not reach it, such as a view change or a checkpoint.
/// Proposals and votes need no such occasion.
bool is_occasional_phase(const Moment& phase) {
  return std::ranges::any_of(record_type_names(), [&phase](const std::string& kind) {
    const RecordPtr blank = find_record_type(kind)->make(nullptr);
    const Meaning meaning = blank->meaning();
    return phase.covers(meaning) && meaning.role != MessageRole::proposal && meaning.role != MessageRole::vote;
  });
}

}  // namespace

RuleCoverage::RuleCoverage(const Scenario& scenario, std::vector<Observer*>& observers) : scenario_(scenario) {
  const auto applies_rules = [&scenario](const GroupSection& group) {
    return rule_layer_position(scenario.resolved, group.stack).has_value();
  };
  rules_ = message_rules_in(scenario.resolved);
  for (std::size_t i = 0; i < rules_.size(); i++)
    if (rules_[i].priority) priority_rules_.emplace_back(i, MessageSelector(rules_[i]));

  has_rule_layer_ = std::ranges::any_of(scenario.groups, applies_rules);
  if (!has_rule_layer_ && priority_rules_.empty()) rules_.clear();
  if (rules_.empty()) return;

  uses_.resize(rules_.size());
  observers.push_back(this);
}

EventKinds RuleCoverage::interests() const {
  const bool names_phase =
      std::ranges::any_of(rules_, [](const MessageRule& rule) { return rule.when && rule.when->phase; });
  return names_phase || !priority_rules_.empty() ? EventKinds{EventKind::emitted, EventKind::sent}
                                                 : EventKinds{EventKind::emitted};
}

bool RuleCoverage::reads_record(const RecordType& kind) const {
  return is_kind_among<MessageSelected, KindPassedOver>(kind);
}

void RuleCoverage::observe(const Event& event) {
  if (event.kind == EventKind::sent) {
    add_phases_of(*event.record, sent_phases_);

    const auto rule =
        std::ranges::find_if(priority_rules_, [&](const auto& each) { return each.second.selects(*event.record); });
    if (rule != priority_rules_.end()) uses_[rule->first].has_given_priority = true;
    return;
  }

  if (event.kind != EventKind::emitted) return;
  if (const auto* passed = event.record->as<KindPassedOver>(); passed && passed->rule < uses_.size()) {
    Use& passing = uses_[passed->rule];
    if (passed->lacking && passing.present_fields.empty())
      passing.present_fields = readable_fields(passed->lacking->innermost());
    passing.passed_over[passed->key].insert(passed->message);
  }

  const auto* selected = event.record->as<MessageSelected>();
  if (!selected || selected->rule >= uses_.size()) return;
  Use& use = uses_[selected->rule];
  use.messages++;

  if (selected->lacking && use.missing.empty()) use.present_fields = readable_fields(selected->lacking->innermost());
  for (const std::string& key : selected->missing) use.missing[key]++;

  if (!selected->unknown.empty() && use.unknown == 0)
    use.first_unknown = fmt::format("{} named `{}` at {:.6f} s", scenario_.roster.name(event.agent),
                                    shown_message_id(selected->unknown.front()), seconds(event.time));
  use.unknown += selected->unknown.size();
}

Advisories RuleCoverage::advisories() const {
  Advisories found;
  for (std::size_t i = 0; i < rules_.size(); i++) {
    const std::string path = message_rule_path(i);
    const Use& use = uses_[i];
    if (use.messages == 0 && use.passed_over.empty() && !use.has_given_priority &&
        (has_rule_layer_ || rules_[i].priority))
      warn_of_unused_rule(i, found);

    warn_of_missing_fields(i, found);
    warn_of_kinds_passed_over(i, found);
    if (use.unknown == 0) continue;

    // A sender that has restarted may have forgotten its earlier messages.
    const auto restarts = [](const BehaviourFault& fault) { return restart_state(fault.behaviour).has_value(); };
    const bool is_explained = !scenario_.outages.empty() || std::ranges::any_of(scenario_.faults, restarts);
    std::vector<Advisory>& findings = is_explained ? found.notes : found.warnings;
    findings.push_back(
        {"unknown_dependency",
         fmt::format("`{}.after` ignored {} on an `id` that no earlier ordered message of the same sender and "
                     "conversation had; first, {}",
                     path, counted(use.unknown, "dependency", "dependencies"), use.first_unknown),
         {{"option", path + ".after"}, {"count", use.unknown}}});
  }
  return found;
}

void RuleCoverage::warn_of_unused_rule(std::size_t position, Advisories& found) const {
  const MessageRule& rule = rules_[position];
  const std::string path = message_rule_path(position);
  const std::string problem = fmt::format("`{}` selected no message", path);
  const Moment wanted{.phase = rule.when ? rule.when->phase : std::nullopt};
  const std::vector<std::string> sent(sent_phases_.begin(), sent_phases_.end());
  const auto is_wanted = [&wanted](const std::string& phase) { return wanted.covers({.phase = phase}); };
  if (!wanted.phase || std::ranges::any_of(sent, is_wanted)) {
    found.warn("unused_rule", problem + unused_rule_hint(rule), {{"option", path}});
    return;
  }

  const std::string& phase = *wanted.phase;
  const std::string text = fmt::format("{}, because none had the phase `{}`: {}", problem, phase,
                                       sent.empty() ? "these messages declare no phases" : suggestion(phase, sent));
  if (!sent.empty() && is_occasional_phase(wanted)) {
    found.warn("unused_rule", text, {{"option", path}});
  } else {
    found.warn("unknown_name", text,
               {{"option", path + ".when.phase"}, {"name", phase}, {"nearest", nearest(phase, sent)}});
  }
}

std::string RuleCoverage::unused_rule_hint(const MessageRule& rule) const {
  std::vector<std::string> plain;
  for (const GroupSection& group : scenario_.groups)
    if (!rule_layer_position(scenario_.resolved, group.stack)) plain.push_back(group.name);

  std::string hint = &rule == rules_.data() ? "" : "; only the first rule that selects a message applies";
  if (!plain.empty() && !rule.priority)
    hint += fmt::format("; rules do not apply to `{}`, whose stack has no delivery layer", join_text(plain, "` or `"));
  return hint;
}

/// A field that only some messages lack is no mistake, because that is how a message says that it has no value.
void RuleCoverage::warn_of_missing_fields(std::size_t position, Advisories& found) const {
  const Use& use = uses_[position];
  const Value& written = message_rules_section(scenario_.resolved)->items[position];
  for (const auto& [key, messages] : use.missing) {
    const Value* field = written.find(key);
    if (!field || messages < use.messages) continue;

    const std::string option = fmt::format("{}.{}", message_rule_path(position), key);
    const std::string first = field->text.substr(0, field->text.find('.'));
    const bool has_first = std::ranges::count(use.present_fields, first) > 0;
    const std::string hint = has_first || use.present_fields.empty() ? "" : suggestion(first, use.present_fields);
    found.warn(
        "unknown_name",
        fmt::format("`{}` names the field `{}`, which none of its {} had{}{}", option, field->text,
                    counted(messages, "message"), hint.empty() ? "" : ": ", hint),
        {{"option", option}, {"name", field->text}, {"nearest", has_first ? "" : nearest(first, use.present_fields)}});
  }
}

void RuleCoverage::warn_of_kinds_passed_over(std::size_t position, Advisories& found) const {
  const Use& use = uses_[position];
  const Value& written = message_rules_section(scenario_.resolved)->items[position];
  for (const auto& [key, kinds] : use.passed_over) {
    const Value* field = written.find(key);
    if (!field) continue;

    const std::string option = fmt::format("{}.{}", message_rule_path(position), key);
    const std::string names = join_text(kinds, "`, `");
    if (use.messages > 0) {
      found.warn("kind_without_field",
                 fmt::format("`{}` names the field `{}`, which is missing from `{}`, so the rule does not order such "
                             "messages with its own: add the field, or list the rule's `kinds`",
                             option, field->text, names),
                 {{"option", option}, {"name", field->text}});
      continue;
    }

    const std::string first = field->text.substr(0, field->text.find('.'));
    const bool has_hint = !use.present_fields.empty() && std::ranges::count(use.present_fields, first) == 0;
    found.warn(
        "unknown_name",
        fmt::format("`{}` names the field `{}`, which is missing from `{}`, so the rule selected no message{}", option,
                    field->text, names, has_hint ? ": " + suggestion(first, use.present_fields) : ""),
        {{"option", option}, {"name", field->text}, {"nearest", has_hint ? nearest(first, use.present_fields) : ""}});
  }
}

}  // namespace conclave
