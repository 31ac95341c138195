import{ta as o}from"./index.js";import{na as h}from"./index.js";function c(t,r){return t.watch(o(t,(e,i)=>r(i,e)))}export{h as splicesBetween,c as watchSplices};
