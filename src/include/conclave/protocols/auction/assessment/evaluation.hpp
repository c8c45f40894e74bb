// From bids to scores: which are considered at all, what each is expected to bring, and how that is scored. Feasibility
// is a filter and never a matter of weights: a bid outside the published bounds cannot be bought back by its price.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "protocols/auction/assessment/history.hpp"
#include "words/auction/bid_measure.hpp"
#include "words/auction/events.hpp"
#include "words/auction/messages.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

/// A bid for one task, judged.
struct Evaluated {
  AgentId bidder{};
  TaskOffer offer;
  std::string infeasible;            ///< why it is not considered; empty if it is
  std::vector<Millionths> measured;  ///< as expected, in the order of the criteria
  std::vector<Millionths> parts;
  Millionths risk = 0;
  Millionths score = 0;
  std::uint64_t tie = 0;
  BidLimit missed{};
};

/// The component of each custom criterion, by its position in the terms.
using CustomMeasures = std::map<std::size_t, std::shared_ptr<const BidMeasure>>;
CustomMeasures custom_measures(const AuctionTerms& terms);

/// `offers` are in ascending order of bidders, which all have an assessment; `lots` break ties.
std::vector<Evaluated> evaluate(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                                const TaskOffers& offers, const std::map<AgentId, Assessment>& assessments,
                                const InnovationArchive& archive, const Stream& lots,
                                const CustomMeasures& custom = {});
/// The bidders ascend.
using Assessments = std::vector<std::pair<AgentId, Assessment>>;
std::vector<Evaluated> evaluate_offers(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                                       const TaskOffers& offers, const Assessments& assessments,
                                       const InnovationArchive& archive, const Stream& lots,
                                       const CustomMeasures& custom);
/// The same, but `lot_of` gives each bidder's lot.
std::vector<Evaluated> evaluate_offers(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                                       const TaskOffers& offers, const Assessments& assessments,
                                       const InnovationArchive& archive,
                                       const std::function<std::uint64_t(AgentId)>& lot_of,
                                       const CustomMeasures& custom);

/// Whether an offer meets the limits that its bidder can know from the call, apart from those on the price.
bool meets_published_limits(const AuctionTerms& terms, const AuctionTask& task, const TaskOffer& offer);
/// Whether evaluate() would consider the offer at this or a lower price, to which further rounds may lead.
bool may_enter_round(const AuctionTerms& terms, const AuctionTask& task, AgentId bidder, const TaskOffer& offer,
                     const Assessment& assessment, const CustomMeasures& custom);

/// Where an offer stands among others, by normalised_measure(); 0 where there is no criterion. If neither quality nor
/// performance is a criterion, both count by their ratios.
InnovationArchive::Features features(const AuctionTerms& terms, const TaskOffer& offer);

}  // namespace conclave
