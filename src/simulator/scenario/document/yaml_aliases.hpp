// Anchors, aliases and merge keys of YAML. An alias becomes a copy, so later changes affect only one place.
#pragma once

#include <cstddef>
#include <map>

#include "core/diagnostics.hpp"
#include "core/value.hpp"

namespace conclave {

/// The size of a value, as the limits of a document count it.
struct ValueExtent {
  std::size_t nodes = 0;  ///< the number of values and keys
  std::size_t bytes = 0;  ///< the size of their texts
  std::size_t depth = 0;  ///< the deepest nesting of lists and maps
};

/// The anchored values of one document, by the number that the parser gives each anchor.
class AnchoredValues {
 public:
  struct Anchored {
    Value value;
    ValueExtent extent;
  };

  /// Keeps a copy of a value that has been read to its end.
  void define(std::size_t anchor, const Value& value);
  /// Returns nullptr while the anchor's value is still being read.
  const Anchored* find(std::size_t anchor) const;
  /// The nodes of all copies. A value within several anchors counts once for each.
  std::size_t nodes() const { return nodes_; }

 private:
  std::map<std::size_t, Anchored> values_;
  std::size_t nodes_ = 0;
};

/// Replaces the entry `<<` at `position` of `map` by the entries of the map, or the list of maps, that it holds. The
/// map's own keys take precedence, and then those of earlier maps in the list. Reports any other value.
void apply_merge_key(Value& map, std::size_t position, Diagnostics& diagnostics);

}  // namespace conclave
