#include "protocols/coded/assembly.hpp"

#include <utility>

#include "core/assert.hpp"

namespace conclave {

Assembly::Assembly(CodedRootPtr root)
    : root_(std::move(root)),
      layout_(root_->codeword->layout()),
      counts_(layout_.slices),
      short_slices_(layout_.slices) {}

bool Assembly::add(const FragmentData& fragment) {
  if (!open_ || fragment.position >= layout_.positions()) return false;
  std::uint32_t& count = counts_[layout_.slice_of(fragment.position)];
  if (count == layout_.needed) return false;
  if (!held_.add(fragment.position, layout_.positions())) return false;

  fragments_.push_back(fragment);
  short_slices_ -= ++count == layout_.needed;
  return true;
}

std::optional<DecodedPayload> Assembly::decode() {
  CONCLAVE_ASSERT(open_ && short_slices_ == 0);
  DecodedPayload payload = root_->codeword->decode(fragments_);
  close();

  // The proofs show only that the origin committed to each fragment. Encoding again shows that any other k fragments
  // give the same payload (Cachin and Tessaro, "Asynchronous Verifiable Information Dispersal", 2005).
  if (root_of_encoding(root_->id, payload.digest) == root_->root) return payload;
  release();
  return std::nullopt;
}

void Assembly::close() {
  open_ = false;
  fragments_ = std::vector<FragmentData>();
  counts_ = std::vector<std::uint32_t>();
  held_ = VoteSet();
}

CodedRequest Assembly::request() const {
  CONCLAVE_ASSERT(open_);
  CodedRequest request;
  request.id = root_->id;
  request.root = root_->root;
  request.held = held_.words();
  return request;
}

std::vector<std::uint32_t> Assembly::missing_from(const CodedRequest& request) const {
  const auto requester_has = [&](std::uint32_t position) {
    return position / 64 < request.held.size() && (request.held[position / 64] >> position % 64 & 1) != 0;
  };

  std::vector<std::uint32_t> positions;
  if (!root_) return positions;

  for (std::uint32_t first = 0; first < layout_.positions(); first += layout_.fragments) {
    const std::uint32_t end = first + layout_.fragments;
    std::uint32_t count = 0;
    for (std::uint32_t position = first; position < end; position++) count += requester_has(position);
    for (std::uint32_t position = first; position < end && count < layout_.needed; position++) {
      if (requester_has(position) || (open_ && !held_.contains(position))) continue;
      positions.push_back(position);
      count++;
    }
  }
  return positions;
}

}  // namespace conclave
