#include "protocols/coded/options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/distribution.hpp"
#include "core/estimates/message_flows.hpp"
#include "core/overlay.hpp"
#include "core/text/wording.hpp"
#include "words/coded/messages.hpp"

namespace conclave {
namespace {

constexpr std::uint64_t kDefaultThresholdBytes = 16'384;
constexpr std::uint32_t kSliceFragmentsMax = 1024;
/// With one fragment per member, one broadcast among this many members takes 25 million messages.
constexpr std::uint32_t kRelayingMembersMax = 5000;
constexpr std::uint64_t kFragmentBytesMax = std::uint64_t{1} << 31;

__extension__ using WideProduct = unsigned __int128;

/// ⌈value × factor / divisor⌉, at most 2^62.
std::uint64_t scaled_up(std::uint64_t value, std::uint64_t factor, std::uint64_t divisor) {
  return static_cast<std::uint64_t>(
      std::min((WideProduct{value} * factor + divisor - 1) / divisor, WideProduct{1} << 62));
}

/// The most members that together hold less than a third of the stake.
std::uint32_t most_faulty_members(const Stake& stake) {
  std::vector<std::uint64_t> weights(stake.members());
  for (std::uint32_t rank = 0; rank < stake.members(); rank++) weights[rank] = stake.weight(rank);
  std::ranges::sort(weights);

  std::uint32_t count = 0;
  for (std::uint64_t sum = weights.front(); sum <= stake.most_faulty(); sum += weights[count]) count++;
  return count;
}

/// With one fragment per member, k is f + 1, unless fewer relays than that are sure to be honest.
std::uint32_t default_needed(const CodedOptions& options, const Stake& stake) {
  if (options.relays == RelayChoice::by_stake) return (options.fragments + 1) / 2;
  const std::uint32_t honest_relays = stake.members() - 1 - most_faulty_members(stake);
  return std::clamp(honest_relays, 1U, honest_witness(most_faulty(stake.members())));
}

void check_needed(const CodedOptions& options, const Group& group, const Value& written, Diagnostics& found) {
  const bool sampled = options.relays == RelayChoice::by_stake;
  const std::uint32_t most = sampled ? options.fragments : std::max(group.agents.count - 1, 1U);
  if (!options.needed || *options.needed <= most) return;

  const Value* given = written.find("needed");
  found.error(given ? given->at : written.at,
              fmt::format("`needed` is {}, but a receiver gets only {} fragments", *options.needed, most),
              sampled ? fmt::format("expected at most `fragments`, which is {}", most)
                      : fmt::format("expected at most {}: each member of `{}` but the origin relays one fragment", most,
                                    group.name));
}

}  // namespace

const ParamTable& CodedOptions::params() {
  using Options = CodedOptions;
  static const auto table =
      Params<Options>()
          .add("threshold", &Options::threshold,
               "smallest broadcast that is coded; 16KiB if not given, but `gossip_peer` has all its messages coded")
          .derived()
          .add("relays", &Options::relays,
               "each member relays one fragment, or the relay of each fragment is sampled by stake")
          .add("needed", &Options::needed,
               "k, the fragments that restore a slice; if not given, f + 1, or half of `fragments` with `by_stake`",
               {.least = 1})
          .derived()
          .add("fragments", &Options::fragments, "m, the fragments of a slice",
               {.least = 1, .most = kSliceFragmentsMax})
          .only_if("relays is by_stake")
          .add("slice", &Options::slice, "largest part of a payload that is encoded by itself", {.least = ByteCount{1}})
          .only_if("relays is by_stake")
          .add("merge", &Options::merge,
               "send the fragments for one receiver as one message; otherwise each is sent, and lost, separately")
          .only_if("relays is by_stake or repair is true")
          .add("encode_per_mb", &Options::encode_per_mb,
               "time to encode 1 MB of payload, at the origin and again at each receiver")
          .add("decode_per_mb", &Options::decode_per_mb, "time to decode 1 MB of payload")
          .add("repair", &Options::repair, "a receiver that has too few fragments requests the missing ones")
          .add("repair_after", &Options::repair_after,
               "time without a useful fragment before the first request, beyond the time to transmit the fragments",
               {.least = Duration(1)})
          .derived()
          .only_if("repair is true")
          .add("repair_attempts", &Options::repair_attempts, "requests for one broadcast; each doubles the wait",
               {.least = 1, .most = 64})
          .only_if("repair is true")
          .add("buffer", &Options::buffer,
               "broadcasts of each origin that a member keeps; older ones are ignored. If not given, it is raised to "
               "hold all that the workloads offer",
               {.least = 1})
          .derived();
  return table;
}

bool only_publishes(const Group& group) {
  return traits_of(ProtocolKind::kName, group.protocol).stack.needs_dissemination;
}

CodingPlan::CodingPlan(const CodedOptions& options, const Deployment& deployment)
    : options_(options),
      members_(deployment.group.agents),
      stake_(deployment.group),
      threshold_bytes_(options.threshold                  ? options.threshold->bytes
                       : only_publishes(deployment.group) ? 0
                                                          : kDefaultThresholdBytes),
      fragments_(options.relays == RelayChoice::by_stake ? options.fragments : members_.count),
      needed_(options.needed ? *options.needed : default_needed(options, stake_)),
      hop_(direct_estimate(deployment.estimate).between(members_, members_).all_at_once()),
      relays_(deployment.seed, "coded relays") {
  if (options.relays != RelayChoice::by_stake || !stake_.weighted()) return;
  for (std::uint32_t rank = 0; rank < members_.count; rank++)
    largest_weight_ = std::max(largest_weight_, stake_.weight(rank));
}

void CodingPlan::check(const CodedOptions& options, const Deployment& deployment, const Value& written,
                       Diagnostics& found) {
  const Group& group = deployment.group;
  check_needed(options, group, written, found);

  if (options.relays == RelayChoice::each_member && group.agents.count > kRelayingMembersMax)
    found.error(written.at,
                fmt::format("with one fragment per member, each broadcast among {} agents crosses all pairs",
                            group.agents.count),
                fmt::format("expected at most {} agents, or `relays: by_stake`", kRelayingMembersMax));

  if (overlay_of(deployment.roster, group.agents.first))
    found.error(written.at, fmt::format("`coded` sends between all pairs of `{}`, which has an overlay", group.name),
                "expected a group without `overlay`, or a gossip layer such as `gossipsub`");

  if (options.threshold && options.threshold->bytes > 0 && only_publishes(group))
    found.error(written.find("threshold") ? written.find("threshold")->at : written.at,
                fmt::format("`{}` cannot send a message directly, so `threshold` does not apply", group.protocol),
                "leave `threshold` out");
}

void CodingPlan::derive(CodedOptions& options, const Deployment& deployment, Derivation& derivation) {
  const CodingPlan plan(options, deployment);
  options.threshold = ByteCount{plan.threshold_bytes_};

  const std::uint32_t members = plan.members_.count, unweighted = default_needed(options, Stake(members));
  if (!options.needed && plan.needed_ < unweighted)
    derivation.note(
        "stake_raises_redundancy", "needed",
        fmt::format("is {} instead of {}, because {} of {} together hold less than a third of the stake. Each link "
                    "therefore carries {:.1f} times a broadcast instead of {:.1f} times. Set `relays: by_stake` to "
                    "give members fragments in proportion to their stake, or set `needed`",
                    plan.needed_, unweighted, most_faulty_members(plan.stake_), counted(members, "member"),
                    static_cast<double>(members) / plan.needed_, static_cast<double>(members) / unweighted),
        {{"needed", plan.needed_}, {"without_stake", unweighted}});

  options.needed = plan.needed_;
  derive_buffer("buffer", options.buffer, UINT32_MAX, deployment, derivation);
  if (options.repair) derivation.at_least("repair_after", options.repair_after, plan.hop_.round_trip());
}

RelayProfile CodingPlan::relay_profile(const Value& options, const Deployment& deployment) {
  CodedOptions read;
  Diagnostics reported_at_load;
  CodedOptions::params().read(options, &read, reported_at_load);

  const CodingPlan plan(read, deployment);
  const std::uint64_t largest = deployment.estimate.of(everyone(deployment)).payload_bytes;
  const std::uint64_t bytes = std::max<std::uint64_t>({largest, plan.threshold_bytes_, 1});
  const CodedLayout layout = plan.layout(bytes);
  const std::uint64_t others = std::max(plan.members_.count, 2U) - 1;

  // Uploads are counted in payloads. A broadcast just below the threshold goes directly, and must fit the estimate too.
  const std::uint64_t expansion = scaled_up(layout.fragments, 1, layout.needed);
  const std::uint64_t busiest_relay =
      scaled_up(plan.fragments_per_relay(layout), others, std::uint64_t{layout.slices} * layout.needed);
  const std::uint64_t coded_uploads = std::max(expansion, busiest_relay);
  const std::uint64_t any_uploads = std::max(coded_uploads, scaled_up(others, plan.threshold_bytes_, bytes));

  // Coding takes time in proportion to the payload, as an upload does.
  const Duration coding = plan.encoding_time(bytes) + plan.decoding_time(bytes);
  const Duration upload = plan.hop_.senders.transmission(bytes);
  const auto with_coding = [&](std::uint64_t uploads) {
    if (upload > Duration::zero()) uploads += static_cast<std::uint64_t>((coding + upload - Duration(1)) / upload);
    return static_cast<std::uint32_t>(std::min(uploads, kFragmentBytesMax));
  };

  const std::uint64_t overhead =
      CodedFragments::kHeaderBytes + plan.hop_.header_bytes + plan.layout(0).fragment_bytes();
  const Duration per_message = std::max(plan.hop_.receivers.handling, plan.hop_.senders.transmission(overhead));
  return {.hops = 2,
          .copies = static_cast<std::uint32_t>(expansion),
          .origin_copies = with_coding(any_uploads),
          .hop_delay = repeated(per_message, plan.messages_per_member(layout)),
          .origin_delay = upload > Duration::zero() ? Duration::zero() : coding,
          .bulk_bytes = plan.threshold_bytes_,
          .bulk_origin_copies = with_coding(coded_uploads)};
}

CodedLayout CodingPlan::layout(std::uint64_t payload_bytes) const {
  const std::uint64_t largest_slice = needed_ * kFragmentBytesMax;
  const std::uint64_t slice_bytes =
      options_.relays == RelayChoice::by_stake ? std::min(options_.slice.bytes, largest_slice) : largest_slice;
  const std::uint64_t slices =
      std::clamp<std::uint64_t>(scaled_up(payload_bytes, 1, slice_bytes), 1, kSequenceLengthMax / fragments_);
  return {payload_bytes, static_cast<std::uint32_t>(slices), fragments_, needed_};
}

AgentId CodingPlan::relay_of(const GossipId& id, std::uint32_t position) const {
  if (options_.relays == RelayChoice::each_member) return members_[position % fragments_];
  const std::uint64_t word = relays_.child(members_.rank(id.origin)).child(id.sequence).at(position);
  return members_[stake_.owner_of(draw_below(word, stake_.total() - 1))];
}

Duration CodingPlan::encoding_time(std::uint64_t payload_bytes) const {
  return time_for_bytes(options_.encode_per_mb, payload_bytes);
}

Duration CodingPlan::decoding_time(std::uint64_t payload_bytes) const {
  return time_for_bytes(options_.decode_per_mb + options_.encode_per_mb, payload_bytes);
}

Duration CodingPlan::repair_wait(const CodedLayout& layout) const {
  const std::uint64_t headers = options_.merge ? 0 : CodedFragments::kHeaderBytes + hop_.header_bytes;
  const std::uint64_t each = layout.fragment_bytes() + CodedFragments::kFragmentHeaderBytes + headers;
  const MessageEstimate relayed{.bytes = CodedFragments::kHeaderBytes + fragments_per_relay(layout) * each};
  const Duration transmission = repeated(hop_.broadcast(relayed) - hop_.message(), 2);
  const std::uint64_t received_bytes = std::uint64_t{layout.slices} * layout.fragments * each;
  const Duration handling = repeated(hop_.receivers.handling, messages_per_member(layout)) +
                            time_for_bytes(hop_.receivers.handling_per_mb, received_bytes);
  return std::min(options_.repair_after + transmission + handling, kLongestDuration);
}

std::uint64_t CodingPlan::fragments_per_relay(const CodedLayout& layout) const {
  if (options_.relays == RelayChoice::each_member) return layout.slices;
  return scaled_up(layout.positions(), largest_weight_, stake_.total());
}

std::uint64_t CodingPlan::messages_per_member(const CodedLayout& layout) const {
  return options_.merge ? std::min(layout.positions(), members_.count) : layout.positions();
}

}  // namespace conclave
