"""The part of SVG that our pictures may use. Add to it only what you've seen in both librsvg and LibreOffice."""

import re
from xml.etree import ElementTree

_NUMBER = r"-?[\d.]+(e-\d+)?"
_NUMBERS = rf"{_NUMBER}([ ,]{_NUMBER})*"
_COLOR = "#[0-9a-f]{6}|none"
_ELEMENTS = {"svg", "title", "desc", "defs", "clipPath", "g", "use", "path", "rect", "circle", "line", "image"}
_ATTRIBUTES = {
    **dict.fromkeys(["x", "y", "x1", "y1", "x2", "y2", "cx", "cy", "r", "rx", "width", "height"], _NUMBER),
    **dict.fromkeys(["fill-opacity", "stroke-opacity", "stroke-width"], _NUMBER),
    "aria-label": ".+",
    "clip-path": r"url\(#\w+\)",
    "d": r"(?i)[MLHVCSQTAZe\d\s.,-]*",
    "fill": _COLOR,
    "href": r"#\w+|data:image/png;base64,.+",
    "id": r"\w+",
    "stroke": _COLOR,
    "stroke-dasharray": _NUMBERS,
    "stroke-linecap": "round",
    "stroke-linejoin": "round",
    "transform": rf"((translate|scale|rotate)\({_NUMBERS}\) ?)+",
    "viewBox": _NUMBERS,
}


def check_portable(svg: ElementTree.Element) -> None:
    """Fail if a picture needs a font, a style sheet, or anything else that only browsers get right."""
    ids = {element.get("id") for element in svg.iter()}
    for element in svg.iter():
        tag = element.tag.removeprefix("{http://www.w3.org/2000/svg}")
        assert tag in _ELEMENTS, tag
        for full_name, value in element.attrib.items():
            name = full_name.removeprefix("{http://www.w3.org/1999/xlink}")
            assert name in _ATTRIBUTES, name
            assert re.fullmatch(_ATTRIBUTES[name], value), (name, value)
            if name in ("href", "clip-path") and tag != "image":
                assert value.partition("#")[2].rstrip(")") in ids, value


def texts(svg: ElementTree.Element) -> set[str]:
    """Return the lines of text in a picture."""
    return {element.attrib["aria-label"] for element in svg.iterfind(".//*[@aria-label]")}
