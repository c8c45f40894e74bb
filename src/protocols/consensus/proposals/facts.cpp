// A proposal is valid if its facts meet all conditions. The keys of this context are the user's names of facts, so it
// reads its options itself. `conclave new variant` cannot rename such a component, so it is not in contexts/.

#include <fmt/format.h>

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "protocols/consensus/proposals/fact_condition.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {
namespace {

class FactsContext final : public DataContext {
 public:
  explicit FactsContext(std::vector<FactCondition> conditions) : conditions_(std::move(conditions)) {
    for (std::size_t i = 0; i < conditions_.size(); i++) positions_.emplace(conditions_[i].fact(), i);
  }

  std::string refusal(const RequestFacts& request) const override {
    std::vector<const ProposalFact*> facts(conditions_.size());
    if (request.proposal)
      for (const ProposalFact& fact : request.proposal->facts)
        if (const auto position = positions_.find(fact.name); position != positions_.end())
          facts[position->second] = &fact;

    std::string reasons;
    for (std::size_t i = 0; i < conditions_.size(); i++)
      if (const std::string reason = conditions_[i].refusal(facts[i]); !reason.empty())
        reasons += (reasons.empty() ? "" : "; ") + reason;
    return reasons;
  }

 private:
  const std::vector<FactCondition> conditions_;
  std::map<std::string, std::size_t> positions_;  ///< The position of the condition on each fact.
};

constexpr ComponentInfo kFactsContextInfo{
    .name = "facts",
    .family = "consensus",
    .summary = "the facts of a proposal must meet conditions",
    .about =
        "Each key names a fact of the clients' `proposals`. Its condition is a value, a list of allowed values, or "
        "a bound, a range or a tolerance as in `expect`. A request that lacks the fact is refused.",
    .example = "pbft: { context: { facts: { missing_share: \"<= 0.05\", region: [eu, us] } } }",
    .built_in = true};

DataContextCatalog::Chosen configure_facts(const Value& written, Diagnostics& diagnostics) {
  if (written.entries.empty())
    diagnostics.error(written.at, fmt::format("the context `{}` has no conditions", kFactsContextInfo.name),
                      "expected facts with their conditions, such as `{ region: [eu, us] }`");

  std::vector<FactCondition> conditions;
  conditions.reserve(written.entries.size());
  for (const Value::Entry& entry : written.entries) conditions.emplace_back(entry, diagnostics);

  DataContextCatalog::Chosen chosen;
  chosen.name = DataContextCatalog::built_in_name(kFactsContextInfo.name);
  chosen.options = written;
  chosen.make = [conditions](const Deployment&) { return std::make_unique<FactsContext>(conditions); };
  chosen.check = [](const Deployment&, Diagnostics&) {};  // proposal_rules.cpp compares it with the proposals.
  return chosen;
}

bool declare_facts_context() {
  DataContextCatalog::declare(kFactsContextInfo, NoOptions::params(), configure_facts);
  return true;
}

const bool registered = declare_facts_context();

}  // namespace
}  // namespace conclave
