// What one member knows of one signed root: first its fragments, and then whether the payload was valid.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/quorum.hpp"
#include "words/coded/messages.hpp"

namespace conclave {

class Assembly {
 public:
  /// Requires a root that sign_root() has made.
  explicit Assembly(CodedRootPtr root);

  /// Returns null after release(), and after the payload was rejected.
  const CodedRootPtr& root() const { return root_; }
  bool is_open() const { return open_; }
  /// Returns true if every slice has k fragments.
  bool is_complete() const { return open_ && short_slices_ == 0; }

  /// Keeps a fragment whose proof holds. Returns false if the fragment is of no use.
  bool add(const FragmentData& fragment);
  /// Returns false if the member has relayed this fragment before.
  bool note_relayed(std::uint32_t position) { return relayed_.add(position, layout_.positions()); }

  /// Decodes the payload and closes the assembly. Returns nothing if the fragments are no codeword. Requires
  /// is_complete().
  std::optional<DecodedPayload> decode();
  /// Drops the fragments once the member has the payload, from which it can make any fragment.
  void close();
  /// Frees the payload. Requires !is_open().
  void release() { root_.reset(); }

  /// Requires is_open().
  CodedRequest request() const;
  /// The positions that this member can add to the requester's, up to k in each slice.
  std::vector<std::uint32_t> missing_from(const CodedRequest& request) const;

 private:
  CodedRootPtr root_;
  CodedLayout layout_;
  std::vector<FragmentData> fragments_;
  std::vector<std::uint32_t> counts_;  ///< The number of `fragments_` in each slice.
  VoteSet held_;                       ///< The positions of `fragments_`.
  VoteSet relayed_;
  std::uint32_t short_slices_;
  bool open_ = true;
};

}  // namespace conclave
