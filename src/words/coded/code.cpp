#include "words/coded/code.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "core/random.hpp"

namespace conclave {
namespace {

Digest digest_with(const Digest& digest, std::uint64_t first, std::uint64_t second) {
  std::string bytes(digest.bytes.begin(), digest.bytes.end());
  for (const std::uint64_t word : {first, second}) bytes.append(reinterpret_cast<const char*>(&word), sizeof word);
  return Digest::of(bytes);
}

}  // namespace

std::uint32_t CodedLayout::fragment_bytes() const {
  const std::uint64_t pieces = std::uint64_t{slices} * needed;
  const auto proof_hashes = static_cast<std::uint64_t>(std::bit_width(positions() - 1));
  return static_cast<std::uint32_t>((payload_bytes + pieces - 1) / pieces + proof_hashes * sizeof(Digest));
}

Digest root_of_encoding(const GossipId& id, const Digest& payload) {
  return digest_with(payload, index(id.origin), id.sequence);
}

Codeword::Codeword(const GossipId& id, const CodedLayout& layout, RecordPtr body, const Digest& digest)
    : id_(id), layout_(layout), payload_{digest, std::move(body)}, root_(root_of_encoding(id, digest)) {
  std::memcpy(&source_, root_.bytes.data(), sizeof source_);
}

Codeword Codeword::spoiled() const {
  Codeword other = *this;
  other.spoiled_ = true;
  other.root_ = digest_with(root_, 0, 0);
  return other;
}

FragmentData Codeword::fragment(std::uint32_t position) const {
  return {position, spoiled_ && position % layout_.fragments % 2 == 1 ? ~source_ : source_};
}

DecodedPayload Codeword::decode(std::span<const FragmentData> fragments) const {
  std::vector<bool> used(layout_.positions());
  std::vector<std::uint32_t> distinct(layout_.slices);
  std::uint64_t mixture = 0;
  bool sound = true;
  for (const FragmentData& each : fragments) {
    mixture += mix(each.source + each.position);
    sound = sound && each.source == source_ && each.position < used.size();
    if (!sound || used[each.position]) continue;
    used[each.position] = true;
    distinct[layout_.slice_of(each.position)]++;
  }

  if (sound && std::ranges::min(distinct) >= layout_.needed) return payload_;
  return {digest_with(root_, mixture, 1), nullptr};
}

}  // namespace conclave
