#include "tools/cli/explain/families.hpp"

#include <algorithm>
#include <set>

#include "simulator/scenario/python/python_application.hpp"
#include "words/auction/bid_measure.hpp"
#include "words/auction/bidding_strategy.hpp"
#include "words/auction/rules.hpp"
#include "words/consensus/data_context.hpp"
#include "words/hierarchy/job_model.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

namespace {

struct FamilyDescription {
  std::string_view name;
  std::string_view other_name;
  std::string_view text;
};

constexpr FamilyDescription kFamilies[] = {
    {"any", "", "Faults and results that work with every protocol. See docs/faults.md."},
    {"auction", "auctions",
     "Task allocation by auction. An auctioneer calls for bids, assesses the bidders' capabilities, scores the bids by "
     "price or by several criteria, awards each task and pays. CBBA shares out tasks without an auctioneer. See "
     "docs/auctions.md."},
    {"coded", "", "Erasure-coded dissemination of large broadcasts over two hops. See docs/gossip.md."},
    {"consensus", "",
     "State machine replication and reliable broadcast. Replicas agree on the order of their clients' requests, "
     "although "
     "some of them crash or are Byzantine. See docs/consensus.md."},
    {"delivery", "",
     "Guaranteed delivery and message order, as layers around any protocol: retries with backoff, deduplication, and "
     "strict, causal, partial or total order. See docs/delivery.md."},
    {"gossip", "",
     "Dissemination of broadcasts over an overlay graph, by flooding, epidemic rounds or GossipSub. See "
     "docs/gossip.md."},
    {"hierarchy", "hierarchies",
     "Task allocation in a hierarchy. Members elect a root, which assigns roles dynamically, delegates the tasks of a "
     "job through managers, and reorganises after failures. See docs/hierarchies.md."},
    {"maelstrom", "",
     "External programs that speak Maelstrom's JSON protocol, with its workloads, services and checkers. See "
     "docs/programs.md."},
    {"membership", "",
     "Failure detection and group membership by SWIM, alone or beside another protocol. See docs/membership.md."},
    {"models", "language_models",
     "Teams of language-model agents: providers with latencies, rate limits and prices; callers with retries, "
     "fallbacks and budgets; wrong answers, reviews and votes. No run calls a real service. See "
     "docs/language-models.md."}};

}  // namespace

std::vector<std::string> family_names() {
  std::set<std::string> names;
  for (const ComponentInfo& component : all_components()) names.emplace(component.family);
  return {names.begin(), names.end()};
}

std::string family_named(std::string_view name) {
  if (name.empty()) return {};
  const auto* described = std::ranges::find(kFamilies, name, &FamilyDescription::other_name);
  if (described != std::end(kFamilies)) return std::string(described->name);
  return std::ranges::count(family_names(), name) > 0 ? std::string(name) : std::string();
}

std::string_view family_description(std::string_view family) {
  const auto* described = std::ranges::find(kFamilies, family, &FamilyDescription::name);
  return described == std::end(kFamilies) ? std::string_view() : described->text;
}

std::vector<std::string> component_kinds() {
  constexpr std::string_view kKinds[] = {
      ProtocolKind::kName,    LayerKind::kName,     BehaviourKind::kName, LinkKind::kName,     CheckerKind::kName,
      OutcomeKind::kName,     ScoringKind::kName,   MechanismKind::kName, StrategyKind::kName, CriterionKind::kName,
      DataContextKind::kName, SchedulerKind::kName, JobModelKind::kName};
  return {std::begin(kKinds), std::end(kKinds)};
}

std::vector<ComponentInfo> components_in_order(std::string_view family) {
  std::vector<ComponentInfo> found, known = all_components();
  // Only a started interpreter declares this protocol, and a list must not need one.
  if (!find_component(ProtocolKind::kName, kPythonApplication))
    known.push_back({.name = kPythonApplication,
                     .family = "any",
                     .summary = "Runs an unchanged Python program as a process, with its own memory and its own folder",
                     .kind = ProtocolKind::kName});

  for (const std::string& kind : component_kinds())
    for (const ComponentInfo& component : known)
      if (component.kind == kind && (family.empty() || component.family == family)) found.push_back(component);
  return found;
}

}  // namespace conclave
