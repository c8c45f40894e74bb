// Warns about rules of `messages` that did not do what they say: they selected nothing, never found a field, passed
// over a kind, or met a dependency on an unknown message.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "core/event.hpp"
#include "core/messages/message_selector.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class RuleCoverage final : public Observer {
 public:
  /// Borrows the scenario. It adds itself to the observers only if rules apply.
  RuleCoverage(const Scenario& scenario, std::vector<Observer*>& observers);

  EventKinds interests() const override;
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  Advisories advisories() const;

 private:
  struct Use {
    bool has_given_priority = false;
    std::uint64_t messages = 0;
    std::map<std::string, std::uint64_t> missing;  ///< the number of messages that lacked the field of each key
    std::vector<std::string> present_fields;       ///< the fields of the first such message
    std::map<std::string, std::set<std::string>> passed_over;  ///< the kinds that lack the field of each key
    std::uint64_t unknown = 0;                                 ///< the number of ignored dependencies
    std::string first_unknown;                                 ///< a clause that describes the first of them
  };

  /// The warning fails the run if the rule names a phase that the protocol lacks.
  void warn_of_unused_rule(std::size_t position, Advisories& found) const;
  std::string unused_rule_hint(const MessageRule& rule) const;
  void warn_of_missing_fields(std::size_t position, Advisories& found) const;
  void warn_of_kinds_passed_over(std::size_t position, Advisories& found) const;

  const Scenario& scenario_;
  bool has_rule_layer_ = false;
  /// The rules with a priority, each with its position.
  std::vector<std::pair<std::size_t, MessageSelector>> priority_rules_;
  std::vector<MessageRule> rules_;  ///< the list is empty if no stack applies them
  std::vector<Use> uses_;           ///< one entry for each rule
  std::set<std::string, std::less<>> sent_phases_;
};

}  // namespace conclave
